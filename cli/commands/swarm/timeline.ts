/** `swarm timeline`: prints the cluster's event history and audit log. */
import { DAY, parseTime, rfc3339 } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { nameSuggestion } from '../../../lib/suggestion.js';
import { maskedEntry } from '../../../model/access/passwords.js';
import { MONITORING_LEVEL } from '../../../model/features/table.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { KINDS, typesOf } from '../../../model/timeline/kinds.js';
import { isOfProblem } from '../../../model/timeline/problems.js';
import { Story } from '../../../model/timeline/story.js';
import type { EntryType, TimelineEntry } from '../../../model/timeline/types.js';
import type { TimelineRequest } from '../../../proto/gen/swarm/v1/TimelineRequest.js';
import type { TimelineResponse } from '../../../proto/gen/swarm/v1/TimelineResponse.js';
import type { App, Io } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { parsePeriod, TIMES_HELP, zoneOf } from '../../flags/period.js';
import { showPasswordsOption } from '../../flags/scripting.js';
import { parseWord } from '../../flags/units.js';
import { parseTemplate } from '../../render/template.js';
import { localTime, timelineRow, TimelineText } from '../../render/timeline.js';
import { asLines, exact } from '../../render/visible.js';
import { listRequest, nodeNames, type AddCommand } from '../shared.js';

interface Options {
  since?: string;
  until?: string;
  kind?: string;
  problems?: boolean;
  follow?: boolean;
  details?: boolean;
  showPasswords?: boolean;
  format?: string;
}

type Request = Partial<TimelineRequest>;

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[name...]')
    .option('--since <time>', 'Begin at a time (e.g. "22:00", "yesterday") or a while ago (e.g. "12h", "7d")')
    .option('--until <time>', 'End at a time, or a while ago')
    .option('--kind <kind>', `Only one kind of entries: ${KINDS.join(', ')}`)
    .option('--problems', 'Only what went wrong, and when it was over')
    .option('-f, --follow', 'Go on with new entries as they happen')
    .option('--details', 'Show all settings, differences and log lines in full')
    .addOption(showPasswordsOption())
    .option('--format <string>', "Format each entry: 'json' or a Go template such as '{{.Time}} {{.Text}}'")
    .addHelpText(
      'after',
      `
A name is that of a service, a stack, a node or another object, also of one that has been removed. Without
--since, it shows 24 hours. Times are local. "!" flags a problem, and "+" a success or recovery.

${TIMES_HELP}

Examples:
  swarm timeline --since 12h
  swarm timeline --problems --since 7d
  swarm timeline shop_web --since 7d --details`,
    )
    .action(app.action<Options>((names, options) => tell(app, names, options)));
};

async function tell(app: App, subjects: string[], options: Options): Promise<ExitCode> {
  const { io } = app;
  const types = options.kind === undefined ? [] : typesOf(parseWord('--kind', options.kind, KINDS));
  const problems = options.problems === true;
  const request = { ...periodOf(io, options), subjects, types, problems, follow: options.follow === true };
  const printer = options.format ? forPrograms(io, options.format) : forPeople(io, options);
  const interrupted = new AbortController();
  const forget = io.onInterrupt(() => interrupted.abort());
  const seen = new Set<string>();
  let isPast = true;
  try {
    for await (const { entries, synced, no_majority } of read(app, request, interrupted.signal)) {
      for (const entry of entries) {
        // An older manager ignores the filter, and sends all entries.
        if (problems && !isOfProblem(entry)) continue;
        if (isPast) for (const name of namesIn(entry)) seen.add(name);
        printer.add(entry);
      }
      if (synced || !isPast) printer.flush();
      await io.drained();
      if (!synced) continue;
      isPast = false;
      await remark(app, { ...request, seen, hasMajority: !no_majority });
    }
  } finally {
    forget();
  }
  return interrupted.signal.aborted ? exitCodes.interrupted : exitCodes.done;
}

function periodOf(io: Io, options: Options): { since: string; until: string } {
  const { since, until } = parsePeriod(io, options);
  return { since: since || rfc3339(Math.min(io.clock.now(), until ? parseTime(until) : Infinity) - DAY), until };
}

/** Ends without an error when `signal` is aborted. */
async function* read({ cluster }: App, request: Request, signal?: AbortSignal): AsyncGenerator<TimelineResponse> {
  try {
    yield* cluster.stream('Timeline', request, signal);
  } catch (cause) {
    throw hasCode(cause, 'UNIMPLEMENTED') ? swarmError('NO_TIMELINE', {}, { cause }) : cause;
  }
}

interface Printer {
  add(entry: TimelineEntry): void;
  /** Prints the entries that were buffered in order to group them with later entries. */
  flush(): void;
}

function forPeople(io: Io, { details = false, showPasswords }: Options): Printer {
  const text = new TimelineText({ zone: zoneOf(io), details, hasColours: io.hasColours === true });
  let story = new Story();
  return {
    add: (entry) => story.add(showPasswords ? entry : maskedEntry(entry)),
    flush: () => {
      for (const item of story.items) io.out(exact(text.of(item)));
      story = new Story();
    },
  };
}

function forPrograms(io: Io, format: string): Printer {
  const show = format === 'json' ? JSON.stringify : parseTemplate(format);
  return { add: (entry) => io.out(exact(`${show(timelineRow(entry))}\n`)), flush: () => undefined };
}

/** Returns the names that an entry refers to. An entry that marks a gap has no names. */
const namesIn = ({ stack, service, node, subject, affected }: TimelineEntry): string[] =>
  [stack, service, node, subject?.name ?? '', subject?.id ?? '', ...affected].filter((name) => name !== '');

interface Shown {
  subjects: readonly string[];
  types: string[];
  problems: boolean;
  since: string;
  until: string;
  /** The names that the printed entries refer to. */
  seen: ReadonlySet<string>;
  hasMajority: boolean;
}

/** Prints why entries may be missing, or why there are none. Throws NOT_FOUND for an unknown name. */
async function remark(app: App, shown: Shown): Promise<void> {
  const { subjects, types, problems, since, until, seen, hasMajority } = shown;
  const say = (line: string): void => app.io.err(asLines([line]));
  const local = (time: string): string => localTime(parseTime(time), zoneOf(app.io));
  if (!hasMajority) {
    say('Warning: this manager has no contact with a majority of the managers. Its copy may lack the latest entries.');
  } else {
    const { feature_level: level = 0 } = await app.cluster.getCluster({});
    if (level < MONITORING_LEVEL)
      say(
        `Warning: the swarm has feature level ${level}, so the timeline has no authors, deploys, last log lines or exec. Upgrade swarm-ts on all managers, which "swarm node ls" lists.`,
      );
  }
  const period = until === '' ? `since ${local(since)}` : `from ${local(since)} to ${local(until)}`;
  const none = `no ${problems ? 'problems' : 'entries'}${types.length > 0 ? ' of this kind' : ''} ${period}`;
  if (subjects.length === 0 && seen.size === 0) say(`The timeline has ${none}.`);
  for (const name of subjects.filter((each) => !seen.has(each))) {
    const last = await lastEntry(app, name, types);
    if (!last) await checkExists(app, name, hasMajority);
    say(`${name} has ${none}.${last && !problems ? ` Its latest is from ${local(last.time)}.` : ''}`);
  }
}

async function lastEntry(app: App, name: string, types: string[]): Promise<TimelineEntry | undefined> {
  let last: TimelineEntry | undefined;
  // Gap entries match every name, so the very last entry may not be about this name.
  for await (const { entries } of read(app, { subjects: [name], types, limit: 20 }))
    last = entries.findLast(({ type }) => type !== 'gap') ?? last;
  return last;
}

/** Entries of these types are few, and contain all names that a user may mean. */
const NAMING: EntryType[] = ['service.created', 'service.removed', 'node.joined', 'node.removed'];

async function checkExists(app: App, ref: string, hasMajority: boolean): Promise<void> {
  const names = new Set<string>();
  for await (const { entries } of read(app, { types: NAMING }))
    for (const { stack, service, node } of entries) names.add(stack).add(service).add(node);
  if (hasMajority) {
    const { services } = await app.cluster.listServices(listRequest({}));
    for (const { service } of services)
      names.add(service?.spec?.name ?? '').add(service?.spec?.labels[STACK_LABEL] ?? '');
    for (const name of (await nodeNames(app, true)).values()) names.add(name);
  }
  names.delete('');
  if (names.has(ref)) return;
  throw swarmError('NOT_FOUND', { kind: 'service, stack or node', ref }, { suggestion: nameSuggestion(ref, names) });
}
