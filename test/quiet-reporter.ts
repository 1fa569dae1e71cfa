import { DefaultReporter, type TestModule } from "vitest/node";

/** Vitest's default report without the files that pass. Unlike its `minimal` report, it shows the progress in a terminal. */
export class QuietReporter extends DefaultReporter {
  protected override printTestModule(file: TestModule): void {
    if (file.state() === "failed") super.printTestModule(file);
  }
}
