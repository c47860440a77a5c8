import { useMemo } from 'preact/hooks';
import type { WebUiCallFailure } from '../../protocol/messages.js';
import type { UsageChartSet, ChartsRequest } from '../../protocol/timeline.js';
import { useServerCall } from '../link/calls.js';

/** Empty charts that are shown until the data arrives, so that the layout does not shift. */
const PLACEHOLDER_CHARTS: UsageChartSet = {
  start: 0,
  step: 60_000,
  charts: [
    { title: 'CPU', unit: 'cpus', lines: [] },
    { title: 'Memory', unit: 'bytes', lines: [] },
  ],
};

/**
 * Fetches the charts of resource usage. While a new time range loads, the charts of the previous range are still
 * returned.
 */
export function useCharts(request: ChartsRequest | null): {
  chartSet: UsageChartSet;
  isBusy: boolean;
  failure: WebUiCallFailure | undefined;
} {
  const { data, failure } = useServerCall('timeline.charts', request);
  const cache = useMemo(() => ({ all: PLACEHOLDER_CHARTS }), [request?.kind, request?.name]);
  if (data) cache.all = data;
  return { chartSet: cache.all, isBusy: !data && !failure, failure: data ? undefined : failure };
}
