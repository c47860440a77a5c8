/** `swarm timeline`: prints the cluster's event history and audit log. */
import { DAY, parseTime, formatRfc3339 } from '../../../lib/clock.js';
import { swarmError } from '../../../lib/errors.js';
import { suggestName } from '../../../lib/suggestion.js';
import { maskTimelineEntry } from '../../../model/access/passwords.js';
import { STACK_LABEL } from '../../../model/labels.js';
import { ENTRY_KINDS, listEntryTypes } from '../../../model/timeline/kinds.js';
import { TimelineGrouper } from '../../../model/timeline/grouping.js';
import type { EntryType, TimelineEntry } from '../../../model/timeline/types.js';
import type { App, Io } from '../../app.js';
import { exitCodes, type ExitCode } from '../../exit-codes.js';
import { parsePeriod, TIMES_HELP, getTimeZone } from '../../flags/period.js';
import { createShowPasswordsOption } from '../../flags/scripting.js';
import { parseChoice } from '../../flags/units.js';
import { parseTemplate } from '../../render/template.js';
import { formatLocalTime, toTimelineRow, TimelineRenderer } from '../../render/timeline.js';
import { joinLines, toRawOutput } from '../../render/escape.js';
import { buildListRequest, fetchNodeNames, type AddCommand } from '../shared.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { formatWarning } from '../../render/warning.js';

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

export const addCommand: AddCommand = (command, app) => {
  command
    .argument('[name...]')
    .option('--since <time>', 'Begin at a time (e.g. "22:00", "yesterday") or a while ago (e.g. "12h", "7d")')
    .option('--until <time>', 'End at a time, or a while ago')
    .option('--kind <kind>', `Only one kind of entries: ${ENTRY_KINDS.join(', ')}`)
    .option('--problems', 'Only what went wrong, and when it was over')
    .option('-f, --follow', 'Go on with new entries as they happen')
    .option('--details', 'Show all settings, differences and log lines in full')
    .addOption(createShowPasswordsOption())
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
    .action(app.action<Options>((names, options) => printTimeline(app, names, options)));
};

async function printTimeline(app: App, subjects: string[], options: Options): Promise<ExitCode> {
  const { io } = app;
  const types = options.kind === undefined ? [] : listEntryTypes(parseChoice('--kind', options.kind, ENTRY_KINDS));
  const problems = options.problems === true;
  const request = { ...resolvePeriod(io, options), subjects, types, problems, follow: options.follow === true };
  const printer = options.format ? createFormatPrinter(io, options.format) : createTextPrinter(io, options);
  const interrupted = new AbortController();
  const removeListener = io.onInterrupt(() => interrupted.abort());
  const seenNames = new Set<string>();
  /** True until the response with `synced`, which marks the end of the entries that already existed. */
  let isBacklog = true;
  try {
    for await (const { entries, synced, no_majority } of app.cluster.stream('Timeline', request, interrupted.signal)) {
      for (const entry of entries) {
        if (isBacklog) for (const name of listEntryNames(entry)) seenNames.add(name);
        printer.add(entry);
      }
      if (synced || !isBacklog) printer.flush();
      await io.drained();
      if (!synced) continue;
      isBacklog = false;
      await explainMissingEntries(app, { ...request, seenNames, hasMajority: !no_majority });
    }
  } finally {
    removeListener();
  }
  return interrupted.signal.aborted ? exitCodes.interrupted : exitCodes.done;
}

function resolvePeriod(io: Io, options: Options): { since: string; until: string } {
  const { since, until } = parsePeriod(io, options);
  return { since: since || formatRfc3339(Math.min(io.clock.now(), until ? parseTime(until) : Infinity) - DAY), until };
}

interface EntryPrinter {
  add(entry: TimelineEntry): void;
  /** Prints the entries that were buffered in order to group them with later entries. */
  flush(): void;
}

function createTextPrinter(io: Io, { details = false, showPasswords }: Options): EntryPrinter {
  const renderer = new TimelineRenderer({ zone: getTimeZone(io), details, hasColours: io.hasColours === true });
  let grouper = new TimelineGrouper();
  return {
    add: (entry) => grouper.add(showPasswords ? entry : maskTimelineEntry(entry)),
    flush: () => {
      for (const item of grouper.items) io.out(toRawOutput(renderer.render(item)));
      grouper = new TimelineGrouper();
    },
  };
}

function createFormatPrinter(io: Io, format: string): EntryPrinter {
  const formatRow = format === 'json' ? JSON.stringify : parseTemplate(format);
  return { add: (entry) => io.out(toRawOutput(`${formatRow(toTimelineRow(entry))}\n`)), flush: () => undefined };
}

/** Returns the names that an entry refers to. An entry that marks a gap (a period of missing history) has no names. */
const listEntryNames = ({ stack, service, node, subject, affected }: TimelineEntry): string[] =>
  [stack, service, node, subject?.name ?? '', subject?.id ?? '', ...affected].filter((name) => name !== '');

interface TimelineQuerySummary {
  subjects: readonly string[];
  types: string[];
  problems: boolean;
  since: string;
  until: string;
  /** The names that the printed entries refer to. */
  seenNames: ReadonlySet<string>;
  hasMajority: boolean;
}

/** Prints why entries may be missing, or why there are none. Throws NOT_FOUND if the user has named an unknown object. */
async function explainMissingEntries(app: App, summary: TimelineQuerySummary): Promise<void> {
  const { subjects, types, problems, since, until, seenNames, hasMajority } = summary;
  const printNote = (line: string): void => app.io.err(joinLines([line]));
  const formatTime = (time: string): string => formatLocalTime(parseTime(time), getTimeZone(app.io));
  if (!hasMajority)
    printNote(
      formatWarning(
        createWarning(
          'timeline_outdated',
          'this manager has no contact with a majority of the managers. Its copy may lack the latest entries.',
        ),
      ),
    );
  const period = until === '' ? `since ${formatTime(since)}` : `from ${formatTime(since)} to ${formatTime(until)}`;
  const noEntriesText = `no ${problems ? 'problems' : 'entries'}${types.length > 0 ? ' of this kind' : ''} ${period}`;
  if (subjects.length === 0 && seenNames.size === 0) printNote(`The timeline has ${noEntriesText}.`);
  for (const name of subjects.filter((subject) => !seenNames.has(subject))) {
    const last = await findLastEntry(app, name, types);
    if (!last) await ensureNameExists(app, name, hasMajority);
    printNote(
      `${name} has ${noEntriesText}.${last && !problems ? ` Its latest is from ${formatTime(last.time)}.` : ''}`,
    );
  }
}

async function findLastEntry(app: App, name: string, types: string[]): Promise<TimelineEntry | undefined> {
  let last: TimelineEntry | undefined;
  // An entry that marks a gap in the history matches every name. So request several entries, and take the last one that
  // is not a gap.
  for await (const { entries } of app.cluster.stream('Timeline', { subjects: [name], types, limit: 20 }))
    last = entries.findLast(({ type }) => type !== 'gap') ?? last;
  return last;
}

/**
 * The types of entries that are read to learn which services, stacks and nodes exist or have existed. There are few
 * such entries.
 */
const NAME_SOURCE_TYPES: EntryType[] = ['service.created', 'service.removed', 'node.joined', 'node.removed'];

async function ensureNameExists(app: App, ref: string, hasMajority: boolean): Promise<void> {
  const names = new Set<string>();
  for await (const { entries } of app.cluster.stream('Timeline', { types: NAME_SOURCE_TYPES }))
    for (const { stack, service, node } of entries) names.add(stack).add(service).add(node);
  if (hasMajority) {
    const { services } = await app.cluster.listServices(buildListRequest({}));
    for (const { service } of services)
      names.add(service?.spec?.name ?? '').add(service?.spec?.labels[STACK_LABEL] ?? '');
    for (const name of (await fetchNodeNames(app, true)).values()) names.add(name);
  }
  names.delete('');
  if (names.has(ref)) return;
  throw swarmError('NOT_FOUND', { kind: 'service, stack or node', ref }, { suggestion: suggestName(ref, names) });
}
