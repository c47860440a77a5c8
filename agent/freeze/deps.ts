import type { Clock } from '../../lib/clock.js';
import type { KeyedMutex } from '../../lib/keyed-mutex.js';
import type { Log } from '../../lib/log.js';
import type { Random } from '../../lib/random.js';
import type { ReadyCheck } from '../../proto/types.js';
import type { HolderService } from '../holder/service.js';
import type { VolumeGuard } from '../volumes/volume-guard.js';
import type { PrivateCopy } from './private-copy.js';

export interface FreezeServiceOptions {
  volumeGuard: VolumeGuard;
  findReadyCheck: (containerId: string) => ReadyCheck | undefined;
  holder: Pick<HolderService, 'openBudget' | 'watchDisks'>;
  clock: Clock;
  random: Random;
  log: Log;
}

export interface FreezeDeps extends FreezeServiceOptions {
  /** By the name of the volume. */
  copies: Map<string, PrivateCopy>;
  /** A container that writes to several volumes takes part in one freeze at a time. */
  containerMutex: KeyedMutex;
}
