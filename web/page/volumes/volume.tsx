/**
 * The view of one volume: where its data is, who uses it, and how it is protected. The "true copy" is the authoritative
 * copy of a local volume, which tasks use. It is on the node `home`.
 */
import { ArchiveRestore, ArrowRightLeft } from 'lucide-preact';
import type { VolumeDetail } from '../../protocol/volumes.js';
import { ActionButton } from '../actions/act.js';
import { to } from '../address.js';
import { useAnswer } from '../link/calls.js';
import { Card, Facts, View } from '../ui/layout.js';
import { Answered } from '../ui/states.js';
import { Status, Tag } from '../ui/status.js';
import { Ago, Sentence } from '../ui/text.js';
import { TroublesOf } from '../ui/troubles.js';
import { Backups } from './backups.js';
import { offerFor } from './offer.js';
import { History, UnderWay } from './operations.js';
import { NodeOf, ServiceLinks, standingOfVolume, TrueCopy } from './parts.js';

export function VolumeView({ name }: { name: string }) {
  const answer = useAnswer('volume', { name });
  const { data } = answer;
  return (
    <View
      title={data?.id ?? name}
      trail={[['Volumes', '/volumes']]}
      status={data && <Status {...standingOfVolume(data)} />}
      actions={data && <Offer volume={data} />}
    >
      <Answered answer={answer} lines={6}>
        {(volume) => (
          <>
            <TroublesOf kind="volume" name={volume.id} />
            {volume.operation && <UnderWay operation={volume.operation} />}
            <div class="columns">
              <div class="column">
                <Data volume={volume} />
                <Replication {...volume} />
                {volume.copies.length > 0 && <Copies copies={volume.copies} />}
              </div>
              <Backups key={volume.id} volume={volume} />
            </div>
            <History operations={volume.history} />
          </>
        )}
      </Answered>
    </View>
  );
}

const OFFERS = {
  'move-volume': { icon: ArrowRightLeft, children: 'Move' },
  'restore-volume': { icon: ArchiveRestore, children: 'Restore' },
};

function Offer({ volume }: { volume: VolumeDetail }) {
  const kind = offerFor(volume);
  return kind ? <ActionButton {...OFFERS[kind]} action={{ kind, volume: volume.ref, node: '' }} /> : null;
}

const ON_LOSS: Record<VolumeDetail['onLoss'], string> = {
  wait: 'Its tasks wait for the node.',
  restore: 'Its tasks wait. If the node stays down, the last backup is restored on another one.',
  empty: 'Its tasks start on another node, without this data.',
};

function Data({ volume: { home, isMissing, hasDriver, services, tasks, onLoss, standby } }: { volume: VolumeDetail }) {
  const place = home ? <TrueCopy home={home} isMissing={isMissing} /> : 'None yet. The next task chooses a node.';
  const failover = standby ? 'A standby that is in sync takes over. Without one: ' : '';
  return (
    <Card title="Data">
      <Facts
        facts={[
          ['True copy', hasDriver ? 'It has a driver or options, so every node may reach its data.' : place],
          ['Services', services.length > 0 ? <ServiceLinks services={services} /> : 'No service uses it.'],
          [
            'Tasks',
            tasks.length > 0 && (
              <span class="row">
                {tasks.map(({ id, name }) => (
                  <a key={id} href={to.map({ task: id })}>
                    {name}
                  </a>
                ))}
              </span>
            ),
          ],
          ['If the node is lost', !hasDriver && failover + ON_LOSS[onLoss]],
        ]}
      />
    </Card>
  );
}

const Replication = ({ home, standby }: Pick<VolumeDetail, 'home' | 'standby'>) =>
  standby && (
    <Card title="Replication">
      <Facts
        facts={[
          ['Primary', home ? <NodeOf place={home} /> : 'None yet'],
          ['Standby', standby.place ? <NodeOf place={standby.place} /> : 'None'],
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
  split: 'It may have data that the true copy lacks',
  copied: 'A user copied it there, and no task has run since',
};

const Copies = ({ copies }: Pick<VolumeDetail, 'copies'>) => (
  <Card title="Other copies" isFlush>
    <ul class="list">
      {copies.map((copy) => (
        <li key={`${copy.node} ${copy.setAsideAs}`}>
          <div class="row">
            <NodeOf place={copy} />
            <Tag tone={copy.state === 'split' ? 'warn' : 'idle'}>{copy.state}</Tag>
            {copy.setAsideAs && <span class="soft small">set aside as {copy.setAsideAs}</span>}
            <span class="push soft small">
              <Ago time={copy.since} />
            </span>
          </div>
          <p class="soft small">
            <Sentence text={COPY_STATES[copy.state]} />
          </p>
        </li>
      ))}
    </ul>
  </Card>
);
