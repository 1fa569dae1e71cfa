// A thread that kills its process when the command exits, even while the main thread is paused in a debugger.
import { Socket } from "node:net";

// File descriptor 3 is a pipe to the command, on which nothing is sent.
new Socket({ fd: 3 }).on("close", () => process.kill(process.pid, "SIGKILL")).resume();
