/**
 * Formats the progress events of a stack deploy as lines of text. A revision is the record of a deploy in the cluster,
 * with which the managers finish the deploy even if the CLI exits. Orphans are services that the stack file no longer
 * has. `converting` means that bind-mounted folders are being copied into volumes.
 */
import { mergeSentences } from '../../lib/merge-sentences.js';
import { awaitsRehearsal } from '../../model/app-upgrade/rehearsal.js';
import { describeDowntimes } from '../../model/disruption/format.js';
import { createWarning } from '../../model/warnings/warning.js';
import type { AppUpgradeGate } from '../../proto/types.js';
import { describeOrphans, formatStepProgress } from '../../stackfiles/plan/format.js';
import type { DeployProgress } from '../context.js';
import { listImageWarnings } from '../image-warnings.js';

export interface DeployProgressLine {
  /** `step`: one change that the deploy makes, such as creating a service. */
  kind: 'step' | 'warning' | 'note' | 'log';
  text: string;
}

const toWarning = (text: string): DeployProgressLine => ({ kind: 'warning', text });
const toNote = (text: string): DeployProgressLine[] => [{ kind: 'note', text }];

/**
 * Returns the lines for one event. `checked` means that the managers have accepted the plan, and nothing is changed
 * yet. `not-removed` is about an unused secret or config that could not be removed. With `isUnknown`, no response came,
 * so the removal may have succeeded.
 */
export function formatDeployProgress(progress: DeployProgress): DeployProgressLine[] {
  switch (progress.type) {
    case 'images-unresolved':
      return listImageWarnings(progress.images, '"pull_policy: never"').map(toWarning);
    case 'checked':
      return [
        ...(progress.notes ?? []).flatMap((note) => toNote(`Note: ${note}`)),
        ...describeDowntimes(progress.downtimes).flatMap(toNote),
        ...mergeSentences(progress.warnings).map(toWarning),
      ];
    case 'orphans':
      if (progress.isRepeated) return [];
      return describeOrphans(progress.services, progress.inactive).flatMap((note) => toNote(`Note: ${note}`));
    case 'no-revision':
      return [
        toWarning(
          createWarning(
            'deploy_without_revision',
            `this deploy has no revision, and stops if the command does: ${progress.why}`,
          ),
        ),
      ];
    case 'step': {
      const text = formatStepProgress(progress.step);
      const files = (progress.step.files ?? []).flatMap((line) => toNote(`  ${line}`));
      return text === undefined ? [] : [{ kind: 'step', text }, ...files];
    }
    case 'sending-files':
      return toNote(`Sending ${progress.path}`);
    case 'upgrade-gate':
      return toNote(describeGatePhase(progress.gate));
    case 'rehearsed':
      return toNote(`The rehearsal has passed: ${progress.gate.rehearsal_result}`);
    case 'log':
      return progress.lines.map((text) => ({ kind: 'log', text }));
    case 'converting': {
      const { phase, paused } = progress.conversion;
      if (phase === 'copying') return toNote('Copying the folders into volumes');
      return phase === 'pausing' && paused.length > 0
        ? toNote(`Pausing ${paused.join(', ')} to copy the last changes`)
        : [];
    }
    case 'waiting-for-port':
      return toNote(
        `Waiting until the update of ${progress.services.join(', ')} has ended: a rollback would need its port or route`,
      );
    case 'waiting-for-network':
      return toNote(`Waiting: ${progress.why}`);
    case 'not-removed':
      return toNote(`${progress.kind} ${progress.name}${progress.isUnknown ? '' : ' stays'}: ${progress.why}`);
  }
}

function describeGatePhase(gate: AppUpgradeGate): string {
  if (gate.phase === 'passed')
    return gate.backup_id
      ? `Stored the backup set ${gate.backup_id}`
      : 'Going on without a backup set, which has failed';
  if (gate.phase === 'rehearsing') return 'Rehearsing on a copy of the stack';
  return `Backing up the stack before the ${awaitsRehearsal(gate) ? 'rehearsal' : 'upgrade'}`;
}
