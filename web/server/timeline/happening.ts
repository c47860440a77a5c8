/**
 * Converts grouped timeline entries to the events that the web UI shows. The entries of a deploy become sub-events
 * (`parts`) of one event. Pure.
 */
import { parseTime } from '../../../lib/clock.js';
import { ellipsis } from '../../../lib/human.js';
import { someOf } from '../../../lib/some-of.js';
import { briefly } from '../../../model/timeline/briefly.js';
import { kindOf } from '../../../model/timeline/kinds.js';
import { sentenceOf, toneOf } from '../../../model/timeline/sentences.js';
import type { Item } from '../../../model/timeline/story.js';
import type { TimelineEntry } from '../../../model/timeline/types.js';
import type { Difference } from '../../../model/words/differences.js';
import type { Happening } from '../../protocol/timeline.js';
import { HIDDEN } from '../../../model/access/open-keys.js';

const PARTS_MAX = 60;
const NOTE_WIDTH = 200;

export function happeningOf({ entry, parts }: Item): Happening {
  const { key, type, time, last_time, service, stack, node, subject, facts, log_lines } = entry;
  // Omit the settings of a new object. They would be most of the payload, and the object's own view shows them.
  const differences = type.endsWith('.created')
    ? []
    : entry.differences.map(({ key, old = null, new: next = null }) => ({ key, old, new: next }));
  const edge = edgeOf(entry);
  const happening: Happening = {
    id: key,
    kind: type === 'gap' ? 'gap' : kindOf(type),
    tone: toneOf(entry),
    text: sentenceOf(entry),
    note: ellipsis(noteOf(differences) || (log_lines.findLast((line) => line.trim() !== '') ?? ''), NOTE_WIDTH),
    time: parseTime(time),
    until: parseTime(last_time || time),
    service,
    stack,
    node,
    volume: subject?.kind === 'volume' ? subject.name : '',
    differences,
    logLines: log_lines,
    parts: [],
    leftOut: differences.length > 0 ? Number(facts['more_differences'] ?? 0) : 0,
    ...(edge && { edge }),
  };
  return parts.length > 0 ? withParts(happening, parts) : happening;
}

/**
 * A deploy gets the tone of its final entry. If there are too many parts, the final entry and the failures are kept
 * first.
 */
function withParts(deploy: Happening, parts: readonly Item[]): Happening {
  const end = parts.find(({ entry }) => entry.subject?.kind === 'stack');
  const urgency = (part: Item): number => (part === end ? 2 : Number(toneOf(part.entry) === 'bad'));
  const kept = new Set(parts.toSorted((a, b) => urgency(b) - urgency(a)).slice(0, PARTS_MAX));
  const services = new Set(parts.map(({ entry }) => entry.service).filter((name) => name !== ''));
  const tone = end ? toneOf(end.entry) : 'plain';
  return {
    ...deploy,
    tone,
    note: ellipsis(end && tone !== 'good' ? sentenceOf(end.entry) : someOf([...services]), NOTE_WIDTH),
    until: parseTime((parts.at(-1) as Item).entry.time),
    parts: parts.filter((part) => kept.has(part)).map(happeningOf),
    leftOut: parts.length - kept.size,
  };
}

function noteOf(differences: readonly Difference[]): string {
  const [first] = differences;
  if (!first || differences.length > 1 || [first.old, first.new].includes(HIDDEN))
    return someOf(differences.map(({ key }) => key));
  const { key, old, new: next } = briefly(first);
  return `${key}: ${old ?? 'not set'} → ${next ?? 'not set'}`;
}

/** The entry types that begin or end a lasting condition, such as a node being down. */
const EDGES: ReadonlyMap<string, readonly [state: string, is: 'begin' | 'end']> = new Map([
  ['node.down', ['down', 'begin']],
  ['node.back', ['down', 'end']],
  ['node.removed', ['down', 'end']],
  ['incident.opened', ['incident', 'begin']],
  ['incident.closed', ['incident', 'end']],
]);

function edgeOf({ type, subject, facts }: TimelineEntry): Happening['edge'] {
  const [state, is] = EDGES.get(type) ?? [];
  return is && !facts['left'] ? { of: `${state}/${subject?.id ?? ''}`, is } : undefined;
}
