/**
 * Decides when the anonymous volumes expire that services with Docker's semantics have left. Nobody was asked before
 * that, so each release would add some for ever. They have the limits of a node's retained volumes. Pure.
 */
import { formatRfc3339, parseTime, type Millis } from '../../../lib/clock.js';
import { isTerminal } from '../../../model/task/state.js';
import { getRetentionDeadline, keepsAnonymousVolume, selectRetainedVolumes } from '../../../model/volume/anonymous.js';
import { volumeAllows } from '../../../model/volume/arbiter.js';
import type { AnonymousOwner } from '../../../proto/gen/swarm/v1/AnonymousOwner.js';
import { isSameMessage } from '../../../proto/objects.js';
import type { Volume } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { listSlotAnonymousVolumes } from '../tasks/anonymous-volumes.js';

type OwnedRecord = Volume & { anonymous: AnonymousOwner };

export const mayExpire = (volume: Volume): volume is OwnedRecord => volume.anonymous?.docker_semantics === true;

const isReady = (view: StoreView, nodeId: string): boolean => view.nodes.get(nodeId)?.status.state === 'ready';

/** The last scan of a task that has not ended may find a database. */
const hasOnlyUnusedFiles = (view: StoreView, { name, in_use, services, anonymous }: OwnedRecord): boolean =>
  anonymous.content === 'files' &&
  !in_use &&
  services.every((service) => service === anonymous.service) &&
  [...view.tasks.byVolume(name)].every(({ status }) => isTerminal(status.state));

function computeOwner(view: StoreView, record: OwnedRecord, now: Millis): AnonymousOwner {
  const { unused_since, docker_semantics: _, ...owner } = record.anonymous;
  const service = view.services.byName(owner.service);
  // A later service of that name has inherited the volume, and its users are told that such volumes stay.
  if (service && !service.docker_semantics) return owner;
  const kept = { ...owner, docker_semantics: true };
  const place = { slot: owner.slot, node_id: record.node_id };
  const isForNextTask =
    service && listSlotAnonymousVolumes(view, service.spec, place).some(({ name }) => name === record.name);
  if (isForNextTask || !hasOnlyUnusedFiles(view, record)) return kept;
  if (unused_since !== undefined) return record.anonymous;
  // A user who mounts something else at the path is told that the volume stays. Nobody can rescue files from a lost node.
  const beginsToExpire = service && keepsAnonymousVolume(service.spec, owner.target) && isReady(view, record.node_id);
  return beginsToExpire ? { ...kept, unused_since: formatRfc3339(now) } : kept;
}

export interface ExpiryPlan {
  /** The records whose retention begins or is cancelled. */
  updated: Volume[];
  /** Those whose volumes the node can remove now. */
  expired: OwnedRecord[];
  /** When the next one expires. Infinity: none will. */
  nextDeadline: Millis;
}

export function planExpiry(view: StoreView, nodeId: string, now: Millis): ExpiryPlan {
  const stored = [...view.volumes.values()].filter(mayExpire).filter(({ node_id }) => node_id === nodeId);
  const records = stored.map((record) => ({ ...record, anonymous: computeOwner(view, record, now) }));
  const unused = records
    .toSorted((a, b) => b.created_at.localeCompare(a.created_at))
    .flatMap((record) => {
      const { service, slot, target, unused_since } = record.anonymous;
      if (unused_since === undefined) return [];
      const lifetime = { startedAt: parseTime(record.created_at), endedAt: parseTime(unused_since) };
      return { record, service, slot: `${service}.${slot}`, target, ...lifetime, writtenBytes: 0, isWanted: true };
    });
  const retained = selectRetainedVolumes(unused, now);
  return {
    updated: records.filter(({ anonymous }, index) => !isSameMessage(anonymous, stored[index]?.anonymous)),
    expired: unused.flatMap((each) => (!retained.includes(each) && canRemove(view, each.record) ? each.record : [])),
    nextDeadline: Math.min(...retained.map(getRetentionDeadline)),
  };
}

/** The container of a task in the history still has the volume. Only a user removes a further copy. */
const canRemove = (view: StoreView, record: Volume): boolean =>
  isReady(view, record.node_id) &&
  [...view.tasks.byVolume(record.name)].length === 0 &&
  record.copies.length === 0 &&
  volumeAllows(view, record, 'removal of the true copy');
