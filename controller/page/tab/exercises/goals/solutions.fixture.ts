const [cut, plugIn] = [["Cut cable pi-1"], ["Plug in cable pi-1"]];

/** For each goal of each exercise, how the names of the buttons that reach it begin. */
export const solutions = {
  overlap: [["read x → 1"], ["read x → 3"]],
  "lost-cable": [cut, ["Write"], ["Read"]],
  "next-leader": [cut, ["pi-3"], ["Cut cable pi-2", "Cut cable pi-3"]],
  rule: [cut, ["Write"], ["Break"], ["Read"]],
  lock: [cut, plugIn],
  cache: [cut, plugIn],
  partition: [cut, plugIn],
  votes: [["Start"], ["Deliver"]],
};
