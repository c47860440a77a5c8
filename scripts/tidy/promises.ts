import { declared, parseTier, runsAlone, TIERS, wantsCurrentSoftware } from '../tiers.js';
import type { Finding, ProjectFile } from './project.js';

const HEADING = '## What you get';

/** Returns the bold words with which the points of the README's list begin, with their lines. */
function parsePromises(readme: string): Map<string, number> {
  const promises = new Map<string, number>();
  let isInList = false;
  for (const [index, line] of readme.split('\n').entries()) {
    if (line.startsWith('## ')) isInList = line === HEADING;
    const title = isInList ? /^- \*\*(.+?)[.:]?\*\*/.exec(line)?.[1] : undefined;
    if (title !== undefined) promises.set(title, index + 1);
  }
  return promises;
}

/** Checks that each scenario says its tier, and that CI runs a scenario with a failure for each promise. */
export function checkPromises(files: readonly ProjectFile[]): Finding[] {
  const findings: Finding[] = [];
  const promises = parsePromises(files.find(({ path }) => path === 'README.md')?.text ?? '');
  if (promises.size === 0) findings.push({ path: 'README.md', line: 1, message: `has no points under "${HEADING}"` });
  const proved = new Set<string>();
  for (const { path, text } of files.filter((file) => /\.(e2e|test)\.ts$/.test(file.path))) {
    const find = (message: string): number => findings.push({ path, line: 1, message });
    const isScenario = path.endsWith('.e2e.ts');
    const tiers = declared(text, 'Tier');
    if ((isScenario || tiers.length > 0) && tiers.join() !== parseTier(text))
      find(`must begin with "// Tier: " and one of ${TIERS.join(', ')} (see scripts/tiers.ts)`);
    if (declared(text, 'Runs').length > 0 && !runsAlone(text)) find('can only say "// Runs: alone"');
    if (declared(text, 'Software').length > 0 && !(wantsCurrentSoftware(text) && parseTier(text) === 'promises'))
      find('can only say "// Software: current", and only in the tier "promises"');
    for (const promise of declared(text, 'Promise')) {
      if (!promises.has(promise)) find(`names the promise "${promise}", which is not in README.md`);
      else if (declared(text, 'Failure').length === 0) find('names a promise: say in "// Failure: " what goes wrong');
      else if (parseTier(text) === 'rest') find('names a promise, so it must stay in CI: its tier cannot be "rest"');
      else if (isScenario) proved.add(promise);
    }
  }
  for (const [promise, line] of promises) {
    const message = `no scenario that CI runs begins with "// Promise: ${promise}"`;
    if (!proved.has(promise)) findings.push({ path: 'README.md', line, message });
  }
  return findings;
}
