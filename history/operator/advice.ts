/** The operator does what `swarm status` says. */
import { getOutput } from '../history.js';
import { MAIN_STACK } from '../project/stack-file.js';
import { join, removeNode } from './hosts.js';
import type { Operator } from './operator.js';
import { push } from './pushes.js';

/** With an operand or a flag. Without one, the text only names a command. */
const COMMAND = /"swarm ((?:node|route|service|stack|task|volume) [\w-]+ [^"]+)"/g;
const READ_ONLY = /^\S+ (ps|why|inspect|history|backups|ls|logs|diff|plan) |--dry-run|^stack follow .*--log/;
/** These need a choice that only a person can make, such as a file's name. */
const HAS_PLACEHOLDER = /\b(?!NODE\b)[A-Z]{3,}\b|^volume cp /;
const REDEPLOY = /deploy the current file of stack (\S+) again/gi;
const JOIN = /Join (\S+) to this swarm/g;

/** Returns the advised commands that change something, in the order of the text. */
export function listRemedies(status: string): string[] {
  // Lines without an indent are titles, and notes on what is no problem.
  const text = status.replaceAll(/^\S.*/gm, '').replaceAll(/\s+/g, ' ');
  const commands = [...text.matchAll(COMMAND)].map(({ index, 1: line = '' }) => ({ index, line }));
  const deploys = [...text.matchAll(REDEPLOY)].map(({ index, 1: stack }) => ({ index, line: `stack deploy ${stack}` }));
  const joins = [...text.matchAll(JOIN)].map(({ index, 1: host }) => ({ index, line: `join ${host}` }));
  const lines = [...commands, ...deploys, ...joins].sort((a, b) => a.index - b.index).map(({ line }) => line);
  return [...new Set(lines)].filter((line) => !READ_ONLY.test(line) && !HAS_PLACEHOLDER.test(line));
}

export const isUpgradeRestore = (line: string): boolean => line.startsWith('stack restore --set ');

export const readRemedies = async (operator: Operator): Promise<string[]> =>
  listRemedies(getOutput(await operator.run('status')));

/**
 * Later remedies of a problem are alternatives for other cases. NODE leaves the choice to a person, and
 * a flag of consent comes with a sentence on what it gives up. So does the way back from an upgrade.
 */
function isFirstAdvice({ commands }: Operator, line: string): boolean {
  const status = commands.findLast(({ args }) => args[0] === 'status');
  const problems = status ? getOutput(status).split('\n\n') : [];
  return (
    !isUpgradeRestore(line) &&
    !/\bNODE\b|--accept (older|empty)-data/.test(line) &&
    problems.some((problem) => listRemedies(problem)[0] === line)
  );
}

/** If the remedy leaves the node open, the operator tries each until one works. */
export async function applyRemedy(operator: Operator, line: string): Promise<void> {
  if (line.startsWith('join ')) {
    const host = line.slice('join '.length);
    if (operator.outsiders.includes(host)) await join(operator, host);
    return;
  }
  if (line.startsWith('stack deploy ')) {
    const words = line.split(' ').slice(2);
    const stack = words.find((word) => operator.stacks.has(word)) ?? MAIN_STACK;
    await operator.deploy(stack, words.filter((word) => word.startsWith('--')).join(' '), { accepts: true });
    return;
  }
  // The commit that has failed or waits may no longer be what the file says.
  if (line.startsWith('stack follow ')) return void (await push(operator, { accepts: true }));
  if (line.startsWith('node rm ')) {
    const [rows, words] = [await operator.listNodes(), line.split(' ')];
    for (const row of rows.filter(({ id, host }) => words.includes(id) || words.includes(host)))
      await removeNode(operator, row, rows, words.includes('--force') ? '--force' : '');
    return;
  }
  if (/^(stack|service) /.test(line)) operator.isFileDeployed = false;
  const isAdvised = isFirstAdvice(operator, line);
  const variants = /\bNODE\b/.test(line) ? operator.nodes.map((host) => line.replace(/\bNODE\b/, host)) : [line];
  for (const variant of variants)
    if ((await operator.runWithConsent(variant, true, { isAdvised })).outcome === 'ok') return;
}
