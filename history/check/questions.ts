/** The questions about losses of data: what a flag has answered, and whether the swarm had a reason to ask. */
import { getOutput, type CommandRecord, type History } from '../history.js';
import { AFTERMATH, formatCommand, isRefused, listSeparations, overlaps } from './facts.js';
import type { Violation } from './violation.js';

const EMPTY_DATA_FLAG = '--accept-empty-data';

const readText = (command: CommandRecord): string => getOutput(command).replaceAll(/\s+/g, ' ');
const asksForFlag = (command: CommandRecord, flag: string): boolean =>
  isRefused(command) &&
  (command.commit?.missingFlags.includes(flag) ?? readText(command).includes(`run swarm with ${flag}`));

/** Returns the refusal that the command's flag answers, or "". The operator adds one flag after each refusal. */
export function readAnsweredQuestion({ commands }: History, command: CommandRecord, flag: string): string {
  const position = command.args.indexOf(flag);
  if (position < 0) return '';
  const earlier = commands.slice(0, commands.indexOf(command));
  const question = command.commit
    ? earlier.findLast((each) => each.commit?.id === command.commit?.id && asksForFlag(each, flag))
    : earlier.at(position - command.args.length);
  return question ? readText(question) : '';
}

/**
 * Returns the lines of the previous output that offer this very command, as `status` does with its flag in it. Advice
 * refers to the description of its problem, so that counts too if it is about the service that the command names.
 */
export function readAcceptedOffer({ commands }: History, command: CommandRecord): string {
  const previous = commands[commands.indexOf(command) - 1];
  const problems = previous ? getOutput(previous).split('\n\n') : [];
  const isAboutOperand = (line: string): boolean => command.args.some((word) => line.startsWith(`  ${word} `));
  return problems
    .flatMap((problem) => {
      const lines = problem.split('\n');
      const offers = lines.filter((line) => line.includes(`"swarm ${formatCommand(command)}"`));
      return offers.length > 0 ? [...lines.filter(isAboutOperand), ...offers] : [];
    })
    .join(' ');
}

/** Returns what the operator has accepted of empty data. */
export const readAcceptedEmptyData = (history: History, command: CommandRecord): string =>
  isRefused(command) ? '' : readAnsweredQuestion(history, command, EMPTY_DATA_FLAG);

/** Only its host knows that a new path is a symbolic link to the old folder. */
function concernsSilentHost(history: History, command: CommandRecord): boolean {
  const [, host = ''] = /its new folder .* The data stays in the folder \S+ on (\w+)\./.exec(readText(command)) ?? [];
  const lately = { start: command.start - AFTERMATH, end: command.end };
  return host !== '' && listSeparations(history, host).some((separation) => overlaps(separation, lately));
}

/** The file of a removed stack under another name may be meant to continue that stack. Only the operator knows. */
function concernsRemovedStack({ commands, runs }: History, command: CommandRecord): boolean {
  const isRemoved = (stack: string | undefined): boolean => {
    const removal = commands.findLast(
      (each) => each.start < command.start && !isRefused(each) && formatCommand(each) === `stack rm ${stack}`,
    );
    const since = { start: removal?.end ?? Infinity, end: command.start };
    const hasReturned = runs.some(
      ({ service, start }) => service.startsWith(`${stack}_`) && overlaps({ start, end: start }, since),
    );
    return removal !== undefined && !hasReturned;
  };
  const findings = [...readText(command).matchAll(/starts empty\.(?: The data of the former stack (\S+) )?/g)];
  return findings.length > 0 && findings.every(([, stack]) => isRemoved(stack));
}

/** Nothing can start empty while the file has the storage of its first deploy, and no data has gone. */
export function checkQuestions(history: History): Violation[] {
  const { commands, edits, faults } = history;
  const mayDeleteData = (command: CommandRecord): boolean =>
    /^(volume (rm|use)|node rm|stack rm .*--volumes|leave|init|manager restore)/.test(formatCommand(command));
  const firstReason = Math.min(
    ...edits.flatMap(({ at, newStorage }) => (newStorage ? at : [])),
    ...commands.filter(mayDeleteData).map(({ start }) => start),
    ...faults.flatMap(({ start, isPermanent }) => (isPermanent ? start : [])),
  );
  return commands
    .filter((command) => command.start < firstReason && asksForFlag(command, EMPTY_DATA_FLAG))
    .filter((command) => !concernsSilentHost(history, command) && !concernsRemovedStack(history, command))
    .map((command) => ({
      rule: 'needless question',
      at: command.end,
      message: `"swarm ${formatCommand(command)}" asks about data that no service leaves:\n${getOutput(command)}`,
      command,
    }));
}
