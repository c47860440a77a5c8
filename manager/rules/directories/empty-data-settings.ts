/** The setting of a service that decides whether leaving written data needs consent. Pure. */
import type { TrackedMount } from '../../../model/directories/write-records.js';
import type { ServiceSpec } from '../../../proto/types.js';

export const isMarkedAsCache = ({ volumes }: ServiceSpec, mount: TrackedMount): boolean =>
  volumes.some(({ source, on_loss }) => source === mount.source && on_loss === 'empty');
