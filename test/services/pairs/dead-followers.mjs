/**
 * Followers hold a session with the primary, and pass requests on to it while that session is open.
 * Bug: they retry only their first connection. After a crash of the primary, they respond with 502 until their own restart.
 */

import net from "node:net";
import { ask, isPrimary, isRepaired, openStore, primary, primaryHost, readMessages, serve } from "../kit.mjs";

const sessionPort = 9000;
let hasSession = false;

function openSession() {
  const socket = net.connect(sessionPort, primaryHost, () => {
    console.log("opened a session with the primary");
    hasSession = true;
  });
  readMessages(socket, () => {}).on("close", () => {
    if (hasSession) console.error("lost the session");
    if (isRepaired || !hasSession) setTimeout(openSession, 200);
    hasSession = false;
  });
}

if (isPrimary) {
  net.createServer((socket) => readMessages(socket, () => {})).listen(sessionPort);
  serve(openStore().handle);
} else {
  openSession();
  serve((request) => (hasSession ? ask(primary, request) : { status: 502 }));
}
