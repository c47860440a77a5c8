/** The swarm's questions: what a flag has answered, and whether the swarm had a reason to ask. */
import { getOutput, type CommandRecord, type History } from '../history.js';
import { AFTERMATH, formatCommand, isRefused, isStateless, listSeparations, overlaps } from './facts.js';
import type { Violation } from './violation.js';

const QUESTION = /^.*run swarm with --accept .*/gm;

/** Whether the command has asked for a yes or a no. */
export const wasAsked = (command: CommandRecord): boolean => getOutput(command).includes('[y/N]');

const readText = (command: CommandRecord): string => getOutput(command).replaceAll(/\s+/g, ' ');
const matchConsents = (text: string, question: string): string[] =>
  Array.from(text.matchAll(new RegExp(`--accept[ =](${question}\\S*)`, 'g')), ([, consent = '']) => consent);

export const listGivenConsents = (command: CommandRecord, question: string): string[] =>
  matchConsents(formatCommand(command), question);

const listAdvisedConsents = (command: CommandRecord, question: string): string[] =>
  isRefused(command)
    ? matchConsents((command.commit?.missingFlags ?? listQuestionLines(command)).join(' '), question)
    : [];

const listQuestionLines = (command: CommandRecord): string[] => getOutput(command).match(QUESTION) ?? [];

/** Returns the refusals that the command's consents to this question answer, or "". The operator appends them to it. */
export function readAnsweredQuestion({ commands }: History, command: CommandRecord, question: string): string {
  const hasLacked = (each: CommandRecord, consent: string): boolean =>
    command.commit
      ? each.commit?.id === command.commit.id && listAdvisedConsents(each, question).includes(consent)
      : formatCommand(command).startsWith(formatCommand(each)) && !listGivenConsents(each, question).includes(consent);
  const earlier = commands.slice(0, commands.indexOf(command));
  const refusals = listGivenConsents(command, question).flatMap(
    (consent) => earlier.findLast((each) => hasLacked(each, consent)) ?? [],
  );
  return [...new Set(refusals)].map(readText).join(' ');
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
  isRefused(command) ? '' : readAnsweredQuestion(history, command, 'empty-data');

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
function asksAboutUnchangedStorage({ commands, edits, faults }: History, command: CommandRecord): boolean {
  const mayDeleteData = (each: CommandRecord): boolean =>
    /^(volume (rm|use)|node rm|stack rm .*--volumes|leave|init|manager restore)/.test(formatCommand(each));
  const firstReason = Math.min(
    ...edits.flatMap(({ at, newStorage }) => (newStorage ? at : [])),
    ...commands.filter(mayDeleteData).map(({ start }) => start),
    ...faults.flatMap(({ start, isPermanent }) => (isPermanent ? start : [])),
  );
  return command.start < firstReason && listAdvisedConsents(command, 'empty-data').length > 0;
}

/** Returns the questions of all kinds that have stopped the command, each with its flag. */
const listQuestions = (command: CommandRecord): string[] =>
  command.outcome === 'ok' ? [] : listQuestionLines(command);

/** The deploy of a commit is harmless if the operator's look at its effects is. */
function isHarmless({ commands }: History, { expects, commit, start }: CommandRecord): boolean {
  const looksAtCommit = (look: CommandRecord): boolean =>
    look.args[1] === 'follow' &&
    look.expects !== undefined &&
    (look.requestedAt ?? Infinity) <= start &&
    start <= look.start;
  return commit ? commands.some(looksAtCommit) : expects !== undefined;
}

/** A question names its service first. */
function isAboutStatelessSite({ runs }: History, question: string): boolean {
  const words = question.match(/[\w-]+/g) ?? [];
  const subject = words.find((word) => runs.some(({ service }) => service === word));
  return runs.some((run) => run.service === subject && isStateless(run));
}

/** Returns why the command had no reason for its question, if it has asked one. */
function findObjection(history: History, command: CommandRecord): string | undefined {
  const questions = listQuestions(command);
  if (questions.some((question) => isAboutStatelessSite(history, question))) return 'about a site without data';
  if (concernsSilentHost(history, command) || concernsRemovedStack(history, command)) return undefined;
  if (asksAboutUnchangedStorage(history, command)) return 'about data that no service leaves';
  const hasAsked = questions.length > 0 || wasAsked(command) || Boolean(command.commit?.missingFlags.length);
  return hasAsked && isHarmless(history, command) ? 'although it is harmless' : undefined;
}

export const checkQuestions = (history: History): Violation[] =>
  history.commands.flatMap((command): Violation[] => {
    const objection = findObjection(history, command);
    const message = `"swarm ${formatCommand(command)}" asks ${objection}:\n${getOutput(command)}`;
    return objection === undefined ? [] : [{ rule: 'needless question', at: command.end, message, command }];
  });
