/** Ends the pauses of rules/volumes/upgrade-pause.ts. Pure. */
import { parseTime } from '../../../lib/clock.js';
import { isDesiredToRun } from '../../../model/task/state.js';
import type { Volume } from '../../../proto/types.js';
import { buildVolumeUpdate } from '../../rules/volumes/operation.js';
import { isPausedForUpgrade } from '../../rules/volumes/upgrade-pause.js';
import type { StoreChange, StoreMoment, StoreView } from '../../store/types.js';

export const listPausedVolumes = (view: StoreView, stack: string): Volume[] =>
  [...view.volumes.values()].filter(({ upgrade_pause }) => upgrade_pause?.stack === stack);

/** A pause ends when no task waits for it any more, as after a failed set, and at the latest with `max_pause`. */
export function endUpgradePauses({ view, now }: StoreMoment, stack: string): StoreChange[] {
  const isOver = (volume: Volume): boolean =>
    parseTime(volume.upgrade_pause?.until ?? '') <= now ||
    (!volume.hold &&
      ![...view.tasks.byVolume(volume.name)].some(
        (task) => isDesiredToRun(task) && isPausedForUpgrade(view, task, volume),
      ));
  return listPausedVolumes(view, stack)
    .filter(isOver)
    .map((volume) => buildVolumeUpdate({ ...volume, upgrade_pause: null }));
}
