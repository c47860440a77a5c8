/**
 * Applies advised commands to a draft of the store, each by the function that decides the real request. What the nodes
 * would then do, such as copying a volume, succeeds at once.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { findSwarmError, hasCode, getErrorMessage, swarmError } from '../../../lib/errors.js';
import type { AdvisedCommand } from '../../../model/advice/trials.js';
import { STANDBY_LABEL } from '../../../model/labels.js';
import { getFutureNodeId, isRelocating } from '../../../model/volume/activity.js';
import { resolveOnLossPolicy } from '../../../model/volume/binding.js';
import { findCopyOnNode, markStale, withFilledCopy } from '../../../model/volume/copies.js';
import { listDoubtKinds } from '../../../model/volume/doubts.js';
import { isTrueCopyLost } from '../../../model/volume/fallbacks.js';
import { planLostData } from '../../../model/volume/lost-data.js';
import { formatExactVolumeRef } from '../../../model/volume/names.js';
import { makeBackupChoice } from '../../../proto/blank.js';
import type { Service, Volume } from '../../../proto/types.js';
import type { GroupMember } from '../../cluster/members/group.js';
import { planNodeRemoval } from '../../cluster/members/node-requests.js';
import { withReportedFolder, withRestoredFolder } from '../../data/backups/host-folders.js';
import { planNodeRestore } from '../../data/backups/node-restore.js';
import { chooseRestoreTargetNode } from '../../data/backups/nodes.js';
import { decideRestore } from '../../data/backups/requests.js';
import { applyCopyChoice, checkChoice, listChosenCompanions } from '../../data/volumes/choice.js';
import { resolveNode, resolveService } from '../../rules/objects/resolve.js';
import { decideMove } from '../../rules/placement/move-decision.js';
import { findMoveObstacle } from '../../rules/placement/move-obstacles.js';
import { collectMoveGroup } from '../../rules/placement/move-plan.js';
import { withForcedFailover } from '../../rules/placement/takeover.js';
import { buildServiceUpdate } from '../../rules/specs/service-writes.js';
import { resolveVolume } from '../../rules/volumes/find.js';
import { createStoreDraft, type StoreDraft } from '../../store/draft.js';
import type { StoreChange, StoreMoment } from '../../store/types.js';
import { draftRollback } from './rollbacks.js';

const OPERATION_ID = 'trial';

export class CommandDraft {
  readonly draft: StoreDraft;
  /** The texts of the questions that the commands have asked. */
  readonly losses: string[] = [];
  readonly changedServices = new Set<string>();
  readonly removedServices: Service[] = [];
  readonly #moment: StoreMoment;
  readonly #group: GroupMember;

  constructor({ view, now }: StoreMoment, group: GroupMember) {
    this.draft = createStoreDraft(view);
    this.#moment = { view: this.draft, now };
    this.#group = group;
  }

  /** Throws what the real request would throw. */
  apply(command: AdvisedCommand): void {
    const { draft } = this;
    const moment = this.#moment;
    switch (command.kind) {
      case 'volume use':
        return this.#useCopy(this.#getVolume(command.volumeId), command.nodeId);
      case 'volume use --standby':
        return this.#fill(
          withForcedFailover(moment, this.#getVolume(command.volumeId), { id: OPERATION_ID, automatic: false }),
        );
      case 'volume restore': {
        const ref = formatExactVolumeRef({ id: command.volumeId });
        const request = { ref, node: '', test: false, replace: true, alone: command.alone ?? false };
        return this.#fill(decideRestore(moment, request, { id: OPERATION_ID, backup: makeBackupChoice() }));
      }
      case 'volume move':
        return this.#move(this.#getVolume(command.volumeId));
      case 'node restore':
        return this.#restoreNodes(command.nodeIds);
      case 'node rm':
        return this.#removeNode(command.nodeId);
      case 'node update': {
        const { availability, nodeId } = command;
        const node = resolveNode(draft, nodeId);
        const drain_deadline = availability === 'drain' ? formatRfc3339(moment.now) : '';
        return draft.nodes.put({ ...node, spec: { ...node.spec, availability, drain_deadline } });
      }
      case 'rollback':
        return void this.losses.push(...draftRollback(moment, command, (changes) => this.#write(changes)));
      case 'service update': {
        const { removedConstraints: removed = [], accept } = command;
        const stored = resolveService(draft, command.service);
        const { placement, ...template } = stored.spec.task_template;
        const constraints = placement?.constraints.filter((each) => !removed.includes(each)) ?? [];
        const spec = {
          ...stored.spec,
          task_template: { ...template, placement: placement && { ...placement, constraints } },
        };
        return this.#write(buildServiceUpdate(moment, stored, spec, { author: '', accept }));
      }
    }
  }

  /**
   * Recovers the other lost volumes that the volume's tasks need, as their own advice would. Otherwise no command for
   * either volume would start a task.
   */
  recoverCompanions({ id }: Volume): void {
    for (const { id: volumeId } of collectMoveGroup(this.draft, this.#getVolume(id)).volumes.slice(1)) {
      const [{ node_id: nodeId }, other] = [this.#getVolume(id), this.#getVolume(volumeId)];
      if (isRelocating(other)) this.#fill(other);
      else if (this.#needsRecovery(other))
        [
          ...(findCopyOnNode(other, nodeId) || other.node_id === nodeId
            ? [{ kind: 'volume use', volumeId, nodeId } as const]
            : []),
          { kind: 'volume use', volumeId, nodeId: '' } as const,
        ].some((command) => !findSwarmError(() => this.apply(command)));
    }
  }
  #needsRecovery(volume: Volume): boolean {
    if (listDoubtKinds(volume).includes('unanswered')) return true;
    return isTrueCopyLost(volume, this.draft) && resolveOnLossPolicy(volume, this.draft.cluster()) !== 'empty';
  }

  #useCopy(named: Volume, nodeId: string): void {
    const { draft } = this;
    const volumes = [named, ...listChosenCompanions(draft, named, nodeId)];
    for (const volume of volumes) checkChoice(draft, volume, nodeId);
    const choice = { nodeId };
    for (const next of volumes.flatMap((volume) => applyCopyChoice(draft, volume, choice, this.#moment.now)))
      this.#putVolume(next);
  }

  /** A stack that goes back as a whole is tried with its present services, since only the target has those of its set. */
  #restoreNodes(nodeIds: readonly string[]): void {
    const { draft } = this;
    const { stacks } = planLostData(nodeIds, draft, this.#moment.now);
    for (const record of planNodeRestore({ ...this.#moment, newId: () => OPERATION_ID }, nodeIds).records)
      this.#fill(record);
    for (const volume of stacks.flatMap(({ lostVolumes }) => lostVolumes))
      this.#fill(volume, chooseRestoreTargetNode(draft, volume).id);
  }

  #move(volume: Volume): void {
    const decision = decideMove(this.draft, volume, '');
    const volumes = decision.kind === 'copy' ? decision.volumes : [volume];
    const why = findMoveObstacle(this.#moment, volumes);
    if (why !== undefined) throw swarmError('MOVE_REFUSED', { name: volume.name, why });
    for (const each of volumes) this.#fill(each, decision.nodeId);
  }

  /** Advice has `--force` for a manager. */
  #removeNode(nodeId: string): void {
    const node = resolveNode(this.draft, nodeId);
    const request = { ref: nodeId, force: node.spec.role === 'manager' || node.status.state !== 'down' };
    try {
      planNodeRemoval(this.draft, this.#group, node, { ...request, accept_data_risk: false });
    } catch (error) {
      if (!hasCode(error, 'NODE_HAS_DATA')) throw error;
      this.losses.push(getErrorMessage(error));
    }
    this.draft.nodes.remove(nodeId);
  }

  /** Ends a move or a restore, with the data on the node. */
  #fill(volume: Volume, nodeId = getFutureNodeId(volume)): void {
    const now = formatRfc3339(this.#moment.now);
    const filled = volume.host_folder
      ? withRestoredFolder(volume, volume.host_folder, nodeId)
      : withFilledCopy(volume, { nodeId, mark: OPERATION_ID, oldCopy: markStale(now), now });
    this.#putVolume({ ...filled, operation: null, hold: null });
    if (volume.host_folder)
      this.draft.nodes.put(withReportedFolder(resolveNode(this.draft, nodeId), volume.host_folder));
  }

  /** A standby ends with the data that it has replicated, and leaves its room to other tasks. */
  #putVolume(volume: Volume): void {
    const { draft } = this;
    if (volume.standby && volume.generation !== draft.volumes.get(volume.id)?.generation)
      for (const object of draft.services.values())
        if (object.spec.labels[STANDBY_LABEL] === volume.id)
          this.#write([{ action: 'remove', kind: 'service', object }]);
    draft.volumes.put(volume);
  }

  #write(changes: readonly StoreChange[]): void {
    for (const { action, kind, object } of changes) {
      if (kind !== 'service') continue;
      if (action === 'remove') {
        this.draft.services.remove(object.id);
        this.removedServices.push(object);
      } else {
        this.draft.services.put(object);
        this.changedServices.add(object.spec.name);
      }
    }
  }

  #getVolume(id: string): Volume {
    return resolveVolume(this.draft, formatExactVolumeRef({ id }));
  }
}
