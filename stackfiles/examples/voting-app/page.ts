import type { VoteChoice, VoteCounts, ChoiceLabels } from './ballot.js';
import { computeShares } from './ballot.js';
import type { ResponderInfo } from './serve.js';

/** Renders the voting page and the result page as HTML. All untrusted text is escaped. */

const ESCAPES: Record<string, string> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;', "'": '&#39;' };
export const escapeHtml = (text: string): string => text.replace(/[&<>"']/g, (character) => ESCAPES[character] ?? '');

const STYLE = `
  :root { color-scheme: light dark; --a: #0f766e; --b: #b45309; --line: color-mix(in srgb, currentColor 25%, transparent); }
  * { box-sizing: border-box; }
  body { margin: 0; min-height: 100vh; display: flex; flex-direction: column; font: 1.125rem/1.5 system-ui, sans-serif; }
  main { flex: 1; width: 100%; max-width: 36rem; margin: 0 auto; padding: 10vh 1.5rem 3rem; }
  h1 { margin: 0 0 1.5rem; font-size: 2rem; line-height: 1.2; }
  form { display: grid; grid-template-columns: 1fr 1fr; gap: 1rem; }
  button { padding: 2rem 1rem; border: 0.2rem solid transparent; border-radius: 0.75rem; color: #fff; font: inherit;
    font-size: 1.5rem; font-weight: 600; overflow-wrap: anywhere; cursor: pointer; }
  .a { background: var(--a); } .b { background: var(--b); }
  button[aria-pressed=true] { outline: 0.25rem solid currentColor; outline-color: CanvasText; outline-offset: 0.2rem; }
  button:focus-visible { outline: 0.25rem dashed CanvasText; outline-offset: 0.2rem; }
  dl { margin: 0; } dt { margin-top: 1.5rem; font-weight: 600; display: flex; justify-content: space-between; }
  dd { margin: 0.35rem 0 0; height: 1.25rem; border-radius: 0.6rem; background: var(--line); overflow: hidden; }
  dd div { height: 100%; transition: width 0.4s; }
  @media (prefers-reduced-motion: reduce) { dd div { transition: none; } }
  footer { padding: 1rem 1.5rem; border-top: 1px solid var(--line); font-size: 0.875rem; text-align: center; }
  code { font-size: 0.95em; }`;

function renderPage(title: string, main: string, { container, version, client }: ResponderInfo): string {
  return `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>${escapeHtml(title)}</title>
<style>${STYLE}
</style>
</head>
<body>
<main>
${main}
</main>
<footer>Answered by <code>${escapeHtml(container)}</code>, version ${escapeHtml(version)}. You come from <code>${escapeHtml(client)}</code>.</footer>
</body>
</html>
`;
}

/** Returns the page for voting. `chosen`: this voter's current choice. */
export function renderVotePage(options: ChoiceLabels, chosen: VoteChoice | undefined, info: ResponderInfo): string {
  const renderButton = (choice: VoteChoice): string =>
    `<button class="${choice}" name="vote" value="${choice}" aria-pressed="${choice === chosen}">${escapeHtml(options[choice])}</button>`;
  const title = `${options.a} or ${options.b}?`;
  const hint = chosen ? `Your vote: ${escapeHtml(options[chosen])}. You may change it.` : 'One vote each.';
  const main = `<h1>${escapeHtml(title)}</h1>
<form method="post" action="/">
${renderButton('a')}
${renderButton('b')}
</form>
<p role="status">${hint}</p>`;
  return renderPage(title, main, info);
}

/** Browser script that shows the counts whenever the server sends them. */
const LIVE_UPDATE_SCRIPT = `
  new EventSource('/events').onmessage = ({ data }) => {
    const { counts, shares } = JSON.parse(data);
    for (const choice of ['a', 'b']) {
      document.getElementById('count-' + choice).textContent = shares[choice] + ' % (' + counts[choice] + ')';
      document.getElementById('bar-' + choice).style.width = shares[choice] + '%';
    }
    document.getElementById('total').textContent = counts.a + counts.b;
  };`;

/** Returns the page with the current result. */
export function renderResultPage(options: ChoiceLabels, counts: VoteCounts, info: ResponderInfo): string {
  const share = computeShares(counts);
  const renderRow = (choice: VoteChoice): string =>
    `<dt>${escapeHtml(options[choice])} <span id="count-${choice}">${share[choice]} % (${counts[choice]})</span></dt>
<dd><div class="${choice}" id="bar-${choice}" style="width: ${share[choice]}%"></div></dd>`;
  const main = `<h1>${escapeHtml(options.a)} or ${escapeHtml(options.b)}?</h1>
<dl>
${renderRow('a')}
${renderRow('b')}
</dl>
<p><span id="total">${counts.a + counts.b}</span> votes so far.</p>
<script>${LIVE_UPDATE_SCRIPT}
</script>`;
  return renderPage(`Result: ${options.a} or ${options.b}`, main, info);
}
