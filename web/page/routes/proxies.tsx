/** Shows the state of the reverse proxy on each node. */
import type { ProxySummary } from '../../protocol/routes.js';
import { NodeLink } from '../nodes/node-link.js';
import { Card } from '../ui/layout.js';
import { byUrgency } from '../ui/standing.js';
import { Status } from '../ui/status.js';
import { Table, type Column } from '../ui/table.js';
import { Sentence } from '../ui/text.js';
import { countText } from '../ui/words.js';
import { standingOfProxy } from './standing.js';

const ROWS_MAX = 10;

const COLUMNS: readonly Column<ProxySummary>[] = [
  { header: 'Node', cell: ({ nodeId }) => <NodeLink id={nodeId} /> },
  { header: 'State', cell: (proxy) => <Status {...standingOfProxy(proxy)} /> },
  { header: 'Address', cell: ({ address }) => <code>{address}</code> },
  { header: 'Image', class: 'soft wide-only', cell: ({ image }) => <code>{image}</code> },
];

export const ProxiesCard = ({ proxies }: { proxies: readonly ProxySummary[] }) => (
  <Card title="Proxies" isFlush>
    <Table
      label="Proxies"
      columns={COLUMNS}
      rows={proxies.toSorted((a, b) => byUrgency(standingOfProxy(a), standingOfProxy(b)))}
      keyOf={({ nodeId }) => nodeId}
      noteOf={({ why }) => why && <Sentence text={why} />}
      most={ROWS_MAX}
    />
  </Card>
);

/** Summarizes all proxies in one status, coloured by the proxy in the worst state. */
export function ProxiesStatus({ proxies }: { proxies: readonly ProxySummary[] }) {
  const [worst] = proxies.map(standingOfProxy).sort(byUrgency);
  if (!worst) return null;
  const serving = proxies.filter(({ state }) => state === 'serving' || state === 'outdated');
  return <Status tone={worst.tone} word={`Served by ${serving.length} of ${countText(proxies.length, 'node')}`} />;
}
