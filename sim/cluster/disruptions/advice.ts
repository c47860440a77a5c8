/** The user runs the commands that `swarm status` and drains recommend. None may be refused. */
import { rule } from '../../context.js';
import type { DisruptionSite } from './site.js';
import type { SimulatedUser } from './user.js';

/** With an operand or a flag. Without one, the text only names a command. */
const COMMAND = /"swarm ((?:node|service|stack|task|volume) [\w-]+ [^"]+)"/g;
/** These need a tunnel to a node. */
const NOT_SIMULATED = /^(service logs|stack logs|volume cp) /;
const READS = /^\S+ (ps|why|inspect|history|backups|ls) /;

function listCommands(text: string): string[] {
  const lines = [...text.matchAll(COMMAND)].map(([, line = '']) => line);
  return [...new Set(lines)].filter((line) => !NOT_SIMULATED.test(line));
}

/**
 * Runs all commands in `text` that only read, and one that changes something, since that may outdate the others.
 * `choose` picks it. Returns that command.
 */
export async function followAdvice(
  site: DisruptionSite,
  user: SimulatedUser,
  text: string,
  choose: (lines: string[]) => string | undefined,
): Promise<string | undefined> {
  const lines = listCommands(text);
  for (const line of lines.filter((each) => READS.test(each))) await runRecommended(site, user, line, text);
  const changes = lines.filter((line) => !READS.test(line));
  const chosen = changes.length > 0 ? choose(changes) : undefined;
  if (chosen !== undefined) await runRecommended(site, user, chosen, text);
  return chosen;
}

/** Reads the status again after each step, until it recommends nothing new. */
export async function followStatus(
  site: DisruptionSite,
  user: SimulatedUser,
  choose: (lines: string[]) => string | undefined,
): Promise<void> {
  const done = new Set<string>();
  const chooseNew = (lines: string[]): string | undefined => {
    const left = lines.filter((line) => !done.has(line));
    return left.length > 0 ? choose(left) : undefined;
  };
  for (;;) {
    const line = await followAdvice(site, user, await user.readStatus(), chooseNew);
    if (line === undefined) return;
    done.add(line);
    await site.waitUntilQuiet();
  }
}

/** If the command leaves the choice of a node or a volume to the user, one choice must work. */
async function runRecommended(site: DisruptionSite, user: SimulatedUser, line: string, text: string): Promise<void> {
  const fill = (pattern: RegExp, values: readonly string[]) => (each: string) =>
    pattern.test(each) ? values.map((value) => each.replace(pattern, value)) : each;
  const nodes = site.cluster.hosts.map(({ hostname }) => hostname);
  const variants = [line].flatMap(fill(/\bNODE\b/, nodes)).flatMap(fill(/\bVOLUME\b/, site.volumes));
  if (/--deadline|--ignore-quorum|^volume move .*--force|^stack restore/.test(line))
    site.forecast.mayStopMembers = true;
  const refusals: string[] = [];
  for (const variant of variants) {
    const { answer, output } = await user.run(variant);
    if (answer === 'done' && !output.includes('Nothing to do')) return user.count('recommended commands');
    refusals.push(output);
  }
  rule(false, 'advice works', () => `"swarm ${line}" ends with:\n${refusals.join('')}It was recommended in:\n${text}`);
}
