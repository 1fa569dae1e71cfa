/** What a visitor without the token gets. */

/** Replaces every document. Its script continues to that document once the browser has the token. */
export const lockedPage = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>Open the address from your terminal: Adrift</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="/access-style.css">
<main id="locked">
<h1>Open the address from your terminal</h1>
<p>The command that serves this page has printed an address that contains <code>/token-</code>.
It is new at each start, and keeps the other users of this computer away from your files and benches.</p>
<p>Open that address in this browser, and this tab continues where you were.
Your work is safe, both in <code>my-labs</code> and in this browser.</p>
</main>
<script src="/access.js"></script>
</html>
`;

/** Answers the requests of a tab that is already open, which shows it to the user. */
export const lockedText = "Adrift has a new address at each start. Open the one in your terminal.\n";
