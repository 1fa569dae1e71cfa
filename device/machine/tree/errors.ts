/** The results of operations that were refused, with ZooKeeper's numbers. */
export const treeError = {
  systemError: -1,
  inconsistent: -2,
  marshalling: -5,
  unimplemented: -6,
  badArguments: -8,
  noNode: -101,
  noPermission: -102,
  badVersion: -103,
  noChildrenForEphemerals: -108,
  nodeExists: -110,
  notEmpty: -111,
  sessionExpired: -112,
  invalidAcl: -114,
  authenticationFailed: -115,
  sessionMoved: -118,
  noWatcher: -121,
  reconfigDisabled: -123,
  quotaExceeded: -125,
} as const;

/** The number of an error. */
export type TreeError = (typeof treeError)[keyof typeof treeError];
