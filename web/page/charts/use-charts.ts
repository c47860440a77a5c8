import { useMemo } from 'preact/hooks';
import type { Failure } from '../../protocol/messages.js';
import type { Charts, ChartsRequest } from '../../protocol/timeline.js';
import { useAnswer } from '../link/calls.js';

/** Empty frames stand in the place of the charts until they are there, so that nothing jumps. */
const FRAMES: Charts = {
  start: 0,
  step: 60_000,
  charts: [
    { title: 'CPU', unit: 'cpus', lines: [] },
    { title: 'Memory', unit: 'bytes', lines: [] },
  ],
};

/** While another range loads, the charts of the last one stay. */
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
