import { useMemo } from 'preact/hooks';
import type { Failure } from '../../protocol/messages.js';
import type { Charts, ChartsRequest } from '../../protocol/timeline.js';
import { useAnswer } from '../link/calls.js';

/** Empty charts that are shown until the data arrives, so that the layout does not shift. */
const FRAMES: Charts = {
  start: 0,
  step: 60_000,
  charts: [
    { title: 'CPU', unit: 'cpus', lines: [] },
    { title: 'Memory', unit: 'bytes', lines: [] },
  ],
};

/** Fetches the usage charts. While a new range loads, the charts of the previous range are still returned. */
export function useCharts(request: ChartsRequest | null): {
  all: Charts;
  isBusy: boolean;
  failure: Failure | undefined;
} {
  const { data, failure } = useAnswer('timeline.charts', request);
  const last = useMemo(() => ({ all: FRAMES }), [request?.kind, request?.name]);
  if (data) last.all = data;
  return { all: last.all, isBusy: !data && !failure, failure: data ? undefined : failure };
}
