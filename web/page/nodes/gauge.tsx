/**
 * Gauges for a node's CPU, memory or disk. A `ResourceLoad` has the resource's total, used and reserved amounts. `used`
 * is undefined if it was not measured.
 */
import './gauge.css';
import { Meter } from '../ui/status.js';
import { getLoadTone, type ResourceLoad } from './load.js';

const NOT_MEASURED = 'not measured';

const formatUsedPercent = ({ used, total }: ResourceLoad): string | undefined =>
  used === undefined || total === 0 ? undefined : `${Math.min(100, Math.round((100 * used) / total))}%`;

const describeUsed = ({ used, total, format }: ResourceLoad): string =>
  used === undefined ? NOT_MEASURED : `${format(used)} of ${format(total)} used`;

const describeReserved = ({ reserved, format }: ResourceLoad): string =>
  reserved ? `${format(reserved)} reserved` : 'none reserved';

function Bar({ load }: { load: ResourceLoad }) {
  const { name, total, used = 0, reserved } = load;
  const label = `${name}: ${describeUsed(load)}${reserved === undefined ? '' : `, ${describeReserved(load)}`}`;
  return <Meter label={label} share={used / total} mark={(reserved ?? 0) / total} tone={getLoadTone(load)} />;
}

/** A bar for the usage, with a mark for the reserved amount. With `isShort`, a dash stands for "not measured". */
export function Gauge({ load, isShort = false }: { load: ResourceLoad; isShort?: boolean }) {
  return (
    <span class="node-gauge">
      <Bar load={load} />
      <span aria-hidden>{formatUsedPercent(load) ?? (isShort ? '–' : NOT_MEASURED)}</span>
    </span>
  );
}

/** A gauge as a card, with all figures written out. */
export const LargeGauge = ({ load }: { load: ResourceLoad }) => (
  <div class="card node-large-gauge">
    <div class="row">
      <h2>{load.name}</h2>
      <strong class="push">{formatUsedPercent(load) ?? '–'}</strong>
    </div>
    <Bar load={load} />
    <div class="row soft small">
      <span>
        {load.used === undefined && load.total > 0 ? `${load.format(load.total)}, ${NOT_MEASURED}` : describeUsed(load)}
      </span>
      {load.reserved !== undefined && <span>{describeReserved(load)}</span>}
    </div>
  </div>
);
