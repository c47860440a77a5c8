/**
 * The Volumes view: lists all volumes that the managers track. `home` is the node with a volume's true copy, which is
 * the authoritative copy that tasks use.
 */
import { HardDrive } from 'lucide-preact';
import { groupBy } from '../../../lib/group-by.js';
import type { VolumeSummary } from '../../protocol/volumes.js';
import { param, to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { Card, View } from '../ui/layout.js';
import { Answered, Empty } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Filter, matches, Table, type Column } from '../ui/table.js';
import { Ago, Command, Sentence } from '../ui/text.js';
import { ServiceLinks, standingOfVolume, TrueCopy } from './parts.js';

const COLUMNS: Column<VolumeSummary>[] = [
  {
    header: 'Volume',
    cell: ({ id, home, isMissing, hasDriver }) => (
      <>
        <a class="name" href={to.volume(id)}>
          {id}
        </a>
        {home && !hasDriver && !isMissing && <div class="narrow-only soft small">on {home.node}</div>}
      </>
    ),
  },
  { header: 'State', cell: (volume) => <Status {...standingOfVolume(volume)} /> },
  {
    header: 'True copy',
    class: 'wide-only',
    cell: ({ home, isMissing, hasDriver }) =>
      home && !hasDriver ? (
        <TrueCopy home={home} isMissing={isMissing} />
      ) : (
        <span class="soft">{hasDriver ? 'by its driver' : 'none yet'}</span>
      ),
  },
  {
    header: 'Other copies',
    class: 'soft wide-only',
    cell: ({ copies }) =>
      [...groupBy(copies, ({ state }) => state)].map(([state, { length }]) => `${length} ${state}`).join(', '),
  },
  { header: 'Services', class: 'wide-only', cell: ({ services }) => <ServiceLinks services={services} /> },
  {
    header: 'Last backup',
    class: 'soft',
    cell: ({ lastBackupAt, hasBackups }) =>
      lastBackupAt ? <Ago time={lastBackupAt} /> : hasBackups ? 'none yet' : 'off',
  },
];

export function VolumesView() {
  const answer = useAnswer('volumes', {});
  return (
    <View title="Volumes" actions={answer.data?.length !== 0 && <Filter label="Filter volumes" />}>
      <Card isFlush>
        <Answered answer={answer}>
          {(all) => {
            const rows = all.filter(({ id, home, services }) => matches(param('q'), id, home?.node ?? '', ...services));
            if (rows.length > 0) return <Table label="Volumes" columns={COLUMNS} rows={rows} keyOf={({ id }) => id} />;
            return all.length > 0 ? (
              <Empty title="No volume matches the filter" />
            ) : (
              <Empty icon={HardDrive} title="No service has a volume yet">
                <p>
                  Give a service a named volume. The cluster then knows where its data is, and keeps its task there.
                </p>
                <Command text="swarm service update --mount-add source=data,target=/data SERVICE" />
              </Empty>
            );
          }}
        </Answered>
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
