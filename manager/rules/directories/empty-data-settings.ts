/** The settings of a cluster and of a service that decide whether leaving written data needs consent. Pure. */
import type { TrackedMount } from '../../../model/directories/write-records.js';
import { EMPTY_DATA_LEVEL } from '../../../model/features/levels.js';
import type { ServiceSpec } from '../../../proto/types.js';
import type { StoreView } from '../../store/types.js';
import { getClusterLevel } from '../objects/levels.js';

export const asksBeforeEmptyData = (view: StoreView): boolean => getClusterLevel(view) >= EMPTY_DATA_LEVEL;

export const isMarkedAsCache = ({ volumes }: ServiceSpec, mount: TrackedMount): boolean =>
  volumes.some(({ source, on_loss }) => source === mount.source && on_loss === 'empty');
