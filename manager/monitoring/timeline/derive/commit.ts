/**
 * Turns a commit of the store into entries of the cluster's event history (the timeline). Most entries are derived from
 * the commit's writes. Its `notes` are entries that the writer has added explicitly, and its `origin` says when, and by
 * which user or controller loop, it was made. Pure, so every manager derives the same entries.
 */
import { formatRfc3339, type Millis } from '../../../../lib/clock.js';
import { truncateToBytes } from '../../../../lib/truncate.js';
import { limits } from '../../../../lib/limits.js';
import type { TimelineEntry } from '../../../../model/timeline/types.js';
import type { TimelineEntryInput } from '../../../../proto/gen/swarm/v1/TimelineEntry.js';
import { MIGRATION_ORIGIN } from '../../../store/origin.js';
import type { Commit, StoreEvent, StoreView } from '../../../store/types.js';
import { makeTimelineEntry } from '../entry.js';
import { buildEntryKey, type TimelinePosition } from '../keys.js';
import { deriveGrantEntries } from './access.js';
import { deriveChannelEntries, deriveIncidentEntries, deriveSilenceEntries } from './alerts.js';
import { deriveCertificateEntries, deriveIssuerEntries } from './certificates.js';
import { deriveClusterEntries } from './cluster.js';
import { deriveDnsZoneEntries } from './dns.js';
import { toDockerEvent } from './docker-events.js';
import { deriveFollowEntries } from './follows.js';
import { deriveNodeEntries } from './nodes.js';
import { deriveNetworkEntries, deriveSecretOrConfigEntries, deriveVariableEntries } from './resources.js';
import { deriveRunEntries } from './runs.js';
import { deriveDeployEntries, deriveServiceEntries, deriveTaskEntries } from './services.js';
import { deriveStackBackupEntries } from './stack-backups.js';
import type { DerivationContext, TimelineEntryDraft } from './entry-draft.js';
import { deriveBackupTargetEntries, deriveVolumeEntries } from './volumes.js';

interface CommitPosition {
  /** The store right after the commit. */
  view: StoreView;
  /** The commit's place in the timeline, from which the keys of its entries are built. */
  position: TimelinePosition;
  /** Only used for removals whose transactions record no time. */
  now: Millis;
}

export function deriveCommitEntries(
  { events, origin, notes = [] }: Commit,
  { view, position, now }: CommitPosition,
): TimelineEntry[] {
  if (origin?.loop === MIGRATION_ORIGIN) return [];
  const context = { events, view };
  const inputs = [
    ...events.flatMap((event) => withDockerEvent(event, deriveEventEntries(event, context)).map(toEntryInput)),
    ...notes,
  ];
  if (inputs.length === 0) return [];
  const time =
    origin?.time ?? events.find(({ action }) => action !== 'remove')?.object.updated_at ?? formatRfc3339(now);
  return inputs.map((input, indexInCommit) =>
    makeTimelineEntry({
      ...input,
      key: buildEntryKey(position, indexInCommit),
      time: input.time || time,
      author: input.author || (origin?.author ?? ''),
      loop: origin?.loop ?? '',
    }),
  );
}

/**
 * Returns the entries for the write of one object. A task with `run` is a one-off task of `swarm run`. An `incident` is
 * a group of problems with one cause, a `silence` mutes alerts, a `grant` is a user's access to the cluster, and an
 * `issuer` is a certificate authority for HTTP routes. Writes of the last three kinds are internal bookkeeping, and get
 * no entry.
 */
function deriveEventEntries(event: StoreEvent, context: DerivationContext): TimelineEntryDraft[] {
  switch (event.kind) {
    case 'task':
      return event.object.run ? deriveRunEntries(event, context) : deriveTaskEntries(event, context);
    case 'service':
      return deriveServiceEntries(event, context);
    case 'stack_revision':
      return deriveDeployEntries(event);
    case 'node':
      return deriveNodeEntries(event, context);
    case 'secret':
    case 'config':
      return deriveSecretOrConfigEntries(event);
    case 'network':
      return deriveNetworkEntries(event);
    case 'volume':
      return deriveVolumeEntries(event, context);
    case 'backup_target':
      return deriveBackupTargetEntries(event);
    case 'cluster':
      return deriveClusterEntries(event, context);
    case 'incident':
      return deriveIncidentEntries(event);
    case 'silence':
      return deriveSilenceEntries(event);
    case 'alert_channel':
      return deriveChannelEntries(event);
    case 'grant':
      return deriveGrantEntries(event);
    case 'certificate':
      return deriveCertificateEntries(event, context);
    case 'issuer':
      return deriveIssuerEntries(event);
    case 'dns_zone':
      return deriveDnsZoneEntries(event);
    case 'stack_backup':
      return deriveStackBackupEntries(event, context);
    case 'dataset':
    case 'held_repository':
      return [];
    case 'stack_follow':
      return deriveFollowEntries(event);
    case 'variable_set':
      return deriveVariableEntries(event, context.view);
    case 'service_revision':
    case 'removed_object':
    case 'stack_definition':
    case 'notice':
      return [];
  }
}

/**
 * `docker events` is served from the timeline, so the first entry of a write carries the write's Docker API event. If
 * the write has no entry, it gets one of the type `touched` to carry the event. The timeline does not show that type.
 */
function withDockerEvent(write: StoreEvent, drafts: TimelineEntryDraft[]): TimelineEntryDraft[] {
  const event = toDockerEvent(write);
  if (!event) return drafts;
  const subject = { kind: event.type, id: event.id, name: event.attributes['name'] ?? '' };
  const [first = { type: 'touched', subject }, ...others] = drafts;
  return [{ ...first, event }, ...others];
}

const truncate = (text: string): string => truncateToBytes(text, limits.timeline_text_bytes_max);

/**
 * Truncates an entry to the size limits. `facts` are its named details, and `differences` the changed settings with
 * their old and new values.
 */
function toEntryInput({ facts = {}, differences = [], ...rest }: TimelineEntryDraft): TimelineEntryInput {
  const more_differences = Math.max(0, differences.length - limits.timeline_differences_max);
  const nonEmptyFacts = Object.entries({ ...facts, more_differences }).filter(([, value]) => value);
  return {
    ...rest,
    facts: Object.fromEntries(nonEmptyFacts.map(([key, value]) => [key, truncate(String(value))])),
    differences: differences.slice(0, limits.timeline_differences_max).map(({ key, old, new: next }) => ({
      key: truncate(key),
      ...(old !== null && { old: truncate(old) }),
      ...(next !== null && { new: truncate(next) }),
    })),
  };
}
