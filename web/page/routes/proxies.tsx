/**
 * Shows the state of the reverse proxy on each node. An `outdated` proxy still serves requests, but with an older
 * configuration.
 */
import type { ProxySummary } from '../../protocol/routes.js';
import { NodeLink } from '../nodes/node-link.js';
import { Card } from '../ui/layout.js';
import { compareByUrgency } from '../ui/object-status.js';
import { StatusBadge } from '../ui/status.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';
import { Sentence } from '../ui/text.js';
import { formatCount } from '../ui/format.js';
import { getProxyStatus } from './route-status.js';

const ROWS_MAX = 10;

const COLUMNS: readonly DataTableColumn<ProxySummary>[] = [
  { header: 'Node', cell: ({ nodeId }) => <NodeLink id={nodeId} /> },
  { header: 'State', cell: (proxy) => <StatusBadge {...getProxyStatus(proxy)} /> },
  { header: 'Address', cell: ({ address }) => <code>{address}</code> },
  { header: 'Image', class: 'soft wide-only', cell: ({ image }) => <code>{image}</code> },
];

export const ProxiesCard = ({ proxies }: { proxies: readonly ProxySummary[] }) => (
  <Card title="Proxies" isFlush>
    <DataTable
      label="Proxies"
      columns={COLUMNS}
      rows={proxies.toSorted((a, b) => compareByUrgency(getProxyStatus(a), getProxyStatus(b)))}
      getKey={({ nodeId }) => nodeId}
      renderNote={({ why }) => why && <Sentence text={why} />}
      pageSize={ROWS_MAX}
    />
  </Card>
);

/** Summarizes all proxies in one status, coloured by the proxy in the worst state. */
export function ProxiesStatus({ proxies }: { proxies: readonly ProxySummary[] }) {
  const [worst] = proxies.map(getProxyStatus).sort(compareByUrgency);
  if (!worst) return null;
  const serving = proxies.filter(({ state }) => state === 'serving' || state === 'outdated');
  return (
    <StatusBadge tone={worst.tone} word={`Served by ${serving.length} of ${formatCount(proxies.length, 'node')}`} />
  );
}
