/** Gauges for a node's CPU, memory or disk. */
import './gauge.css';
import { Meter } from '../ui/status.js';
import { toneOfLoad, type Load } from './load.js';

const NOT_MEASURED = 'not measured';

const percentOf = ({ used, total }: Load): string | undefined =>
  used === undefined || total === 0 ? undefined : `${Math.min(100, Math.round((100 * used) / total))}%`;

const usedText = ({ used, total, text }: Load): string =>
  used === undefined ? NOT_MEASURED : `${text(used)} of ${text(total)} used`;

const reservedText = ({ reserved, text }: Load): string => (reserved ? `${text(reserved)} reserved` : 'none reserved');

function Bar({ load }: { load: Load }) {
  const { name, total, used = 0, reserved } = load;
  const label = `${name}: ${usedText(load)}${reserved === undefined ? '' : `, ${reservedText(load)}`}`;
  return <Meter label={label} share={used / total} mark={(reserved ?? 0) / total} tone={toneOfLoad(load)} />;
}

/** A bar for the usage, with a mark for the reserved amount. With `isShort`, a dash stands for "not measured". */
export function Gauge({ load, isShort = false }: { load: Load; isShort?: boolean }) {
  return (
    <span class="node-gauge">
      <Bar load={load} />
      <span aria-hidden>{percentOf(load) ?? (isShort ? '–' : NOT_MEASURED)}</span>
    </span>
  );
}

/** A gauge as a card, with all figures written out. */
export const LargeGauge = ({ load }: { load: Load }) => (
  <div class="card node-large-gauge">
    <div class="row">
      <h2>{load.name}</h2>
      <strong class="push">{percentOf(load) ?? '–'}</strong>
    </div>
    <Bar load={load} />
    <div class="row soft small">
      <span>
        {load.used === undefined && load.total > 0 ? `${load.text(load.total)}, ${NOT_MEASURED}` : usedText(load)}
      </span>
      {load.reserved !== undefined && <span>{reservedText(load)}</span>}
    </div>
  </div>
);
