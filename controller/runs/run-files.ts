/** The names in the folder of stored runs. */

/** The files of a run's folder. */
export const runFiles = {
  bench: "bench.yaml",
  experiment: "experiment.yaml",
  record: "run.json",
  history: "history.jsonl",
  events: "events.jsonl",
  verdict: "verdict.json",
  report: "report.html",
  requests: "requests.json",
  logs: "logs.jsonl",
  faults: "faults.yaml",
  schedule: "schedule.json",
  transcript: "transcript.txt",
} as const;

/** The name of the link to the latest run. */
export const latestName = "latest";
