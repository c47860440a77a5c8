/** Turns a commit of the store into timeline entries. Pure, so every manager derives the same entries. */
import { rfc3339, type Millis } from '../../../../lib/clock.js';
import { cut } from '../../../../lib/cut.js';
import { limits } from '../../../../lib/limits.js';
import type { TimelineEntry } from '../../../../model/timeline/types.js';
import type { TimelineEntryInput } from '../../../../proto/gen/swarm/v1/TimelineEntry.js';
import type { Commit, StoreEvent, StoreView } from '../../../store/types.js';
import { makeEntry } from '../entry.js';
import { keyAt, type Position } from '../keys.js';
import { ofGrant } from './access.js';
import { ofChannel, ofIncident, ofSilence } from './alerts.js';
import { ofCertificate, ofIssuer } from './certificates.js';
import { ofCluster } from './cluster.js';
import { ofDnsZone } from './dns.js';
import { dockerEventOf } from './docker-events.js';
import { ofNode } from './nodes.js';
import { ofNetwork, ofPayload, ofVariables } from './resources.js';
import { ofRun } from './runs.js';
import { ofDeploy, ofService, ofTask } from './services.js';
import { ofStackBackup } from './stack-backups.js';
import type { Context, Told } from './told.js';
import { ofBackupTarget, ofVolume } from './volumes.js';

interface Moment {
  /** The store right after the commit. */
  view: StoreView;
  position: Position;
  /** Only used for removals below MONITORING_LEVEL, whose transactions record no time. */
  now: Millis;
}

export function entriesOf({ events, origin, notes = [] }: Commit, { view, position, now }: Moment): TimelineEntry[] {
  const context = { events, view };
  const inputs = [...events.flatMap((event) => withDockerEvent(event, toldBy(event, context)).map(inputOf)), ...notes];
  if (inputs.length === 0) return [];
  const time = origin?.time ?? events.find(({ action }) => action !== 'remove')?.object.updated_at ?? rfc3339(now);
  return inputs.map((input, place) =>
    makeEntry({
      ...input,
      key: keyAt(position, place),
      time: input.time || time,
      author: input.author || (origin?.author ?? ''),
      loop: origin?.loop ?? '',
    }),
  );
}

function toldBy(event: StoreEvent, context: Context): Told[] {
  switch (event.kind) {
    case 'task':
      return event.object.run ? ofRun(event, context) : ofTask(event, context);
    case 'service':
      return ofService(event, context);
    case 'stack_revision':
      return ofDeploy(event);
    case 'node':
      return ofNode(event, context);
    case 'secret':
    case 'config':
      return ofPayload(event);
    case 'network':
      return ofNetwork(event);
    case 'volume':
      return ofVolume(event, context);
    case 'backup_target':
      return ofBackupTarget(event);
    case 'cluster':
      return ofCluster(event, context);
    case 'incident':
      return ofIncident(event);
    case 'silence':
      return ofSilence(event);
    case 'alert_channel':
      return ofChannel(event);
    case 'grant':
      return ofGrant(event);
    case 'certificate':
      return ofCertificate(event, context);
    case 'issuer':
      return ofIssuer(event);
    case 'dns_zone':
      return ofDnsZone(event);
    case 'stack_backup':
      return ofStackBackup(event);
    case 'variable_set':
      return ofVariables(event, context.view);
    case 'service_revision':
    case 'removed_object':
    case 'notice':
      return [];
  }
}

/**
 * The first entry of a write carries its Docker API event. A write without any entry gets one of the hidden type
 * `touched` for that.
 */
function withDockerEvent(write: StoreEvent, told: Told[]): Told[] {
  const event = dockerEventOf(write);
  if (!event) return told;
  const subject = { kind: event.type, id: event.id, name: event.attributes['name'] ?? '' };
  const [first = { type: 'touched', subject }, ...others] = told;
  return [{ ...first, event }, ...others];
}

const short = (text: string): string => cut(text, limits.timeline_text_bytes_max);

function inputOf({ facts = {}, differences = [], ...rest }: Told): TimelineEntryInput {
  const more_differences = Math.max(0, differences.length - limits.timeline_differences_max);
  const said = Object.entries({ ...facts, more_differences }).filter(([, value]) => value);
  return {
    ...rest,
    facts: Object.fromEntries(said.map(([key, value]) => [key, short(String(value))])),
    differences: differences.slice(0, limits.timeline_differences_max).map(({ key, old, new: next }) => ({
      key: short(key),
      ...(old !== null && { old: short(old) }),
      ...(next !== null && { new: short(next) }),
    })),
  };
}
