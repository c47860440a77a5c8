/** The view of one volume: where its data is, who uses it, and how it is protected. It is on the node `home`. */
import { ArchiveRestore, ArrowRightLeft } from 'lucide-preact';
import type { VolumeDetail } from '../../protocol/volumes.js';
import { ActionButton } from '../actions/action-button.js';
import { urls } from '../router.js';
import { useServerCall } from '../link/calls.js';
import { Card, DescriptionList, View } from '../ui/layout.js';
import { WithResponse } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import { RelativeTime, Sentence } from '../ui/text.js';
import { ObjectProblemCards } from '../ui/problem-cards.js';
import { CopyTag } from './copy-tag.js';
import { VolumeBackups } from './backups.js';
import { chooseVolumeAction } from './volume-action.js';
import { OperationHistory, OperationProgress } from './operations.js';
import { VolumeNodeLink, ServiceLinks, getVolumeStatus, TrueCopyLocation } from './parts.js';

export function VolumeView({ name }: { name: string }) {
  const response = useServerCall('volume', { name });
  const { data } = response;
  return (
    <View
      title={data?.id ?? name}
      breadcrumbs={[['Volumes', '/volumes']]}
      status={data && <StatusBadge {...getVolumeStatus(data)} />}
      actions={data && <VolumeActionButton volume={data} />}
    >
      <WithResponse response={response} lines={6}>
        {(volume) => (
          <>
            <ObjectProblemCards kind="volume" name={volume.id} />
            {volume.operation && <OperationProgress operation={volume.operation} />}
            <div class="columns">
              <div class="column">
                <DataCard volume={volume} />
                <ReplicationCard {...volume} />
                {volume.copies.length > 0 && <OtherCopiesCard copies={volume.copies} />}
              </div>
              <VolumeBackups key={volume.id} volume={volume} />
            </div>
            <OperationHistory operations={volume.history} />
          </>
        )}
      </WithResponse>
    </View>
  );
}

const ACTION_BUTTONS = {
  'move-volume': { icon: ArrowRightLeft, children: 'Move' },
  'restore-volume': { icon: ArchiveRestore, children: 'Restore' },
};

/** The action's `node` is "", so the managers choose the node unless the user picks one in the dialog. */
function VolumeActionButton({ volume }: { volume: VolumeDetail }) {
  const kind = chooseVolumeAction(volume);
  const force = kind === 'move-volume' && volume.operation?.kind === 'move' && { force: false };
  return kind ? (
    <ActionButton {...ACTION_BUTTONS[kind]} action={{ kind, volume: volume.ref, node: '', ...force }} />
  ) : null;
}

const NODE_LOSS_DESCRIPTIONS: Record<VolumeDetail['onLoss'], string> = {
  wait: 'Its tasks wait for the node.',
  restore: 'Its tasks wait. If the node stays down, the last backup is restored on another one.',
  empty: 'Its tasks start on another node, without this data.',
};

function DataCard({
  volume: { home, isMissing, hasDriver, services, tasks, onLoss, standby },
}: {
  volume: VolumeDetail;
}) {
  const location = home ? (
    <TrueCopyLocation home={home} isMissing={isMissing} />
  ) : (
    'None yet. The next task chooses a node.'
  );
  const failover = standby ? 'A standby that is in sync takes over. Without one: ' : '';
  return (
    <Card title="Data">
      <DescriptionList
        items={[
          ['Node', hasDriver ? 'It has a driver or options, so every node may reach its data.' : location],
          ['Services', services.length > 0 ? <ServiceLinks services={services} /> : 'No service uses it.'],
          [
            'Tasks',
            tasks.length > 0 && (
              <span class="row">
                {tasks.map(({ id, name }) => (
                  <a key={id} href={urls.map({ task: id })}>
                    {name}
                  </a>
                ))}
              </span>
            ),
          ],
          ['If the node is lost', !hasDriver && failover + NODE_LOSS_DESCRIPTIONS[onLoss]],
        ]}
      />
    </Card>
  );
}

const ReplicationCard = ({ home, standby }: Pick<VolumeDetail, 'home' | 'standby'>) =>
  standby && (
    <Card title="Replication">
      <DescriptionList
        items={[
          ['Primary', home ? <VolumeNodeLink location={home} /> : 'None yet'],
          ['Standby', standby.place ? <VolumeNodeLink location={standby.place} /> : 'None'],
          ['State', <Sentence key="state" text={standby.state} />],
          ['Lag', standby.lag !== '' && standby.lag],
          ['Failovers', String(standby.failovers)],
          ['Switchovers', String(standby.switchovers)],
        ]}
      />
    </Card>
  );

const COPY_STATES = {
  stale: 'Another copy has replaced it. "swarm volume rm" can remove it',
  split: 'It may have data that the copy in use lacks',
  copied: 'A user copied it there, and no task has run since',
};

const describeCopy = ({ state, status, remark }: VolumeDetail['copies'][number]): string =>
  state === 'stale' && status !== 'old' ? `It has ${remark}. Keep it` : COPY_STATES[state];

/**
 * Lists the copies other than the true one. `setAsideAs` is the volume name under which a replaced copy is kept, if it
 * was renamed.
 */
const OtherCopiesCard = ({ copies }: Pick<VolumeDetail, 'copies'>) => (
  <Card title="Other copies" isFlush>
    <ul class="list">
      {copies.map((copy) => (
        <li key={`${copy.node} ${copy.setAsideAs}`}>
          <div class="row">
            <VolumeNodeLink location={copy} />
            <CopyTag status={copy.status} remark="" />
            {copy.setAsideAs && <span class="soft small">set aside as {copy.setAsideAs}</span>}
            <span class="push soft small">
              <RelativeTime time={copy.since} />
            </span>
          </div>
          <p class="soft small">
            <Sentence text={describeCopy(copy)} />
          </p>
        </li>
      ))}
    </ul>
  </Card>
);
