/**
 * The Volumes view: lists all volumes that the managers track. `home` is the node with a volume's true copy. `copies`
 * are the other copies that nodes still have. A volume with a driver or driver options (`hasDriver`) may be reachable
 * from every node, so no node is shown for it.
 */
import { HardDrive } from 'lucide-preact';
import type { VolumeSummary } from '../../protocol/volumes.js';
import { getQueryParam, urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { Card, View } from '../ui/layout.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import { FilterInput, matchesFilter, DataTable, type DataTableColumn } from '../ui/table.js';
import { RelativeTime, CopyableCommand, Sentence } from '../ui/text.js';
import { ServiceLinks, getVolumeStatus, TrueCopyLocation } from './parts.js';

const COLUMNS: DataTableColumn<VolumeSummary>[] = [
  {
    header: 'Volume',
    cell: ({ id, home, isMissing, hasDriver }) => (
      <>
        <a class="name" href={urls.volume(id)}>
          {id}
        </a>
        {home && !hasDriver && !isMissing && <div class="narrow-only soft small">on {home.node}</div>}
      </>
    ),
  },
  { header: 'State', cell: (volume) => <StatusBadge {...getVolumeStatus(volume)} /> },
  {
    header: 'Node',
    class: 'wide-only',
    cell: ({ home, isMissing, hasDriver }) =>
      home && !hasDriver ? (
        <TrueCopyLocation home={home} isMissing={isMissing} />
      ) : (
        <span class="soft">{hasDriver ? 'by its driver' : 'none yet'}</span>
      ),
  },
  {
    header: 'Other copies',
    class: 'soft wide-only',
    cell: ({ copies }) =>
      [...Map.groupBy(copies, ({ status }) => status)].map(([status, { length }]) => `${status}: ${length}`).join(', '),
  },
  { header: 'Services', class: 'wide-only', cell: ({ services }) => <ServiceLinks services={services} /> },
  {
    header: 'Last backup',
    class: 'soft',
    cell: ({ lastBackupAt, hasBackups }) =>
      lastBackupAt ? <RelativeTime time={lastBackupAt} /> : hasBackups ? 'none yet' : 'off',
  },
];

export function VolumesView() {
  const response = useServerCall('volumes', {});
  return (
    <View title="Volumes" actions={response.data?.length !== 0 && <FilterInput label="Filter volumes" />}>
      <Card isFlush>
        <WithResponse response={response}>
          {(volumes) => {
            const rows = volumes.filter(({ id, home, services }) =>
              matchesFilter(getQueryParam('q'), id, home?.node ?? '', ...services),
            );
            if (rows.length > 0)
              return <DataTable label="Volumes" columns={COLUMNS} rows={rows} getKey={({ id }) => id} />;
            return volumes.length > 0 ? (
              <EmptyState title="No volume matches the filter" />
            ) : (
              <EmptyState icon={HardDrive} title="No service has a volume yet">
                <p>
                  Give a service a named volume. The cluster then knows where its data is, and keeps its task there.
                </p>
                <CopyableCommand text="swarm service update --mount-add source=data,target=/data SERVICE" />
              </EmptyState>
            );
          }}
        </WithResponse>
      </Card>
      <p class="soft small">
        <Sentence
          text={
            'These are the named local volumes that services have mounted. "swarm volume ls" also lists all other volumes, and sizes'
          }
        />
      </p>
    </View>
  );
}
