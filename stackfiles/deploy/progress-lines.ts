/** Formats the progress events of a deploy as lines of text. */
import { describeDowntime } from '../../model/disruption/words.js';
import { describeOrphans, progressLine } from '../plan/format.js';
import type { Progress } from './context.js';
import { imageWarnings } from './image-warnings.js';

export interface Line {
  /** `step`: an operation of the plan. */
  kind: 'step' | 'warning' | 'note';
  text: string;
}

const warning = (text: string): Line => ({ kind: 'warning', text });
const note = (text: string): Line[] => [{ kind: 'note', text }];

export function linesOf(progress: Progress): Line[] {
  switch (progress.type) {
    case 'images-unresolved':
      return imageWarnings(progress.images, '"pull_policy: never"').map(warning);
    case 'checked':
      return [...progress.downtimes.map(describeDowntime).flatMap(note), ...progress.warnings.map(warning)];
    case 'orphans':
      return note(`Note: ${describeOrphans(progress.services)}`);
    case 'no-revision':
      return [warning(`this deploy has no revision, and stops if the command does: ${progress.why}`)];
    case 'step': {
      const text = progressLine(progress.step);
      const files = (progress.step.files ?? []).flatMap((line) => note(`  ${line}`));
      return text === undefined ? [] : [{ kind: 'step', text }, ...files];
    }
    case 'sending-files':
      return note(`Sending ${progress.path}`);
    case 'converting': {
      const { phase, paused } = progress.conversion;
      if (phase === 'copying') return note('Copying the folders into volumes');
      return phase === 'pausing' && paused.length > 0
        ? note(`Pausing ${paused.join(', ')} to copy the last changes`)
        : [];
    }
    case 'waiting-for-port':
      return note(
        `Waiting until the update of ${progress.services.join(', ')} has ended: a rollback would need its port or route`,
      );
    case 'waiting-for-network':
      return note(`Waiting: ${progress.why}`);
    case 'not-removed':
      return note(`${progress.kind} ${progress.name}${progress.isUnknown ? '' : ' stays'}: ${progress.why}`);
  }
}
