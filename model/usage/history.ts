/**
 * The kinds of series and the measures in the stored history of resource usage. A series is the data of one node, stack
 * or service, and a measure is one quantity in it. `MEASURES` are CPU, memory, and network and disk traffic.
 */
import { MEASURES } from './use.js';

export type { UsageLine } from '../../proto/gen/swarm/v1/UsageLine.js';
export type { UsageSeries } from '../../proto/gen/swarm/v1/UsageSeries.js';

export const SERIES_KINDS = ['node', 'stack', 'service'] as const;
export type SeriesKind = (typeof SERIES_KINDS)[number];

/** `disk`: the used bytes of a node's fullest disk. */
export const RESOURCE_MEASURES = [...MEASURES, 'disk'] as const;
export type ResourceMeasure = (typeof RESOURCE_MEASURES)[number];

/** For services with HTTP routes: requests per second, 5xx responses per second, and the mean latency in seconds. */
export const REQUEST_MEASURES = ['requests', 'errors', 'latency'] as const;
export type RequestMeasure = (typeof REQUEST_MEASURES)[number];

export const STORED_MEASURES = [...RESOURCE_MEASURES, ...REQUEST_MEASURES] as const;
export type StoredMeasure = (typeof STORED_MEASURES)[number];

export const isRequestMeasure = (measure: StoredMeasure): measure is RequestMeasure =>
  REQUEST_MEASURES.some((candidate) => candidate === measure);
