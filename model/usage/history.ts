/** The words of the resource history. proto/usage.proto describes its requests and answers. */
import { MEASURES } from './use.js';

export type { GetUsageResponse as Usage } from '../../proto/gen/swarm/v1/GetUsageResponse.js';
export type { UsageLine } from '../../proto/gen/swarm/v1/UsageLine.js';
export type { UsageSeries } from '../../proto/gen/swarm/v1/UsageSeries.js';

export const SERIES_KINDS = ['node', 'stack', 'service'] as const;
export type SeriesKind = (typeof SERIES_KINDS)[number];

/** `disk`: the used bytes of a node's fullest disk. */
export const KEPT_MEASURES = [...MEASURES, 'disk'] as const;
export type KeptMeasure = (typeof KEPT_MEASURES)[number];
