/** The view of one service. Problems and progress come first, then its tasks, its history and its resource usage. */
import './service.css';
import { ChevronsUpDown, Package, Play, RotateCw, ScrollText, Undo2 } from 'lucide-preact';
import type { ServiceSummary } from '../../protocol/picture.js';
import type { ServiceDetails, ServiceTasks } from '../../protocol/services.js';
import { ActionButton } from '../actions/act.js';
import { param, setParams, to } from '../address.js';
import { UsageCard } from '../charts/usage.js';
import { useAnswer } from '../link/calls.js';
import { serviceNamed } from '../link/cluster.js';
import { TaskDetails } from '../map/task-details.js';
import { RoutesCard } from '../routes/of-service.js';
import { RecentCard } from '../story/recent.js';
import { Choice, LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { isJob, standingOfService } from '../ui/standing.js';
import { Failed, Loading } from '../ui/states.js';
import { Notice, Status } from '../ui/status.js';
import { Sentence } from '../ui/text.js';
import { TroublesOf } from '../ui/troubles.js';
import { About } from './about.js';
import { EndedTasks } from './ended.js';
import { ProgressCard } from './progress.js';
import { Revisions } from './revisions.js';
import { Settings } from './settings.js';
import { Slots } from './slots.js';
import { Trials } from './trials.js';

const ALL = ['Services', '/services'] as const;

export function ServiceView({ name }: { name: string }) {
  const service = serviceNamed(name);
  const details = useAnswer('service.details', { service: name });
  const tasks = useAnswer('service.tasks', { service: name });
  const failure = details.failure ?? tasks.failure;
  // Wait for both responses. They determine the height of the first cards, so anything shown earlier would be pushed
  // down.
  if (!service || !details.data || !tasks.data)
    return (
      <View title={name} trail={[ALL]}>
        <Card>{failure ? <Failed failure={failure} /> : <Loading lines={6} />}</Card>
      </View>
    );
  const { stack, image } = service;
  const { progress } = tasks.data;
  return (
    <View
      title={name}
      trail={stack ? [ALL, [stack, to.stack(stack)]] : [ALL]}
      status={<Status {...standingOfService(service)} />}
      about={<span class="code">{image}</span>}
      actions={<Actions service={service} details={details.data} />}
    >
      <TroublesOf kind="service" name={name} />
      {details.data.notes.map((note) => (
        <Notice key={note} tone="idle">
          <Sentence text={note} />
        </Notice>
      ))}
      <div class="service-layout">
        <div class="column">
          <Trials service={name} />
          {progress && <ProgressCard service={service} progress={progress} />}
          <Slots service={service} more={tasks.data} />
          {service.hosts.length > 0 && <RoutesCard service={name} />}
          <Records service={service} details={details.data} tasks={tasks.data} />
        </div>
        <div class="column">
          <About service={service} details={details.data} />
          <RecentCard title="Recent events" subject={name} most={5} />
        </div>
      </div>
      <UsageCard kind="service" name={name} />
      <TaskDetails />
    </View>
  );
}

function Actions({ service: summary, details }: { service: ServiceSummary; details: ServiceDetails }) {
  const { name: service, image, activity } = summary;
  const { replicas } = details;
  return (
    <>
      <LinkButton icon={ScrollText} href={to.logs({ service })}>
        Logs
      </LinkButton>
      {replicas !== null && (
        <ActionButton icon={ChevronsUpDown} action={{ kind: 'scale', service, replicas }}>
          Scale
        </ActionButton>
      )}
      <ActionButton icon={Package} action={{ kind: 'set-image', service, image }}>
        Change image
      </ActionButton>
      {activity !== 'stopped' && (
        <ActionButton icon={isJob(summary) ? Play : RotateCw} action={{ kind: 'restart', service }}>
          {isJob(summary) ? 'Run now' : 'Restart'}
        </ActionButton>
      )}
      {details.hasBeenChanged && activity !== 'canary' && (
        <ActionButton icon={Undo2} action={{ kind: 'roll-back', service }}>
          Roll back
        </ActionButton>
      )}
    </>
  );
}

const RECORDS = [
  ['', 'Revisions'],
  ['ended', 'Earlier tasks'],
  ['settings', 'Settings'],
] as const;

function Records(props: { service: ServiceSummary; details: ServiceDetails; tasks: ServiceTasks }) {
  const { service, details, tasks } = props;
  const [show, title] = RECORDS.find(([value]) => value === param('show')) ?? RECORDS[0];
  return (
    <section class="card" aria-label={title}>
      <div class="service-records-head">
        <Choice label="Show" value={show} options={RECORDS} onChange={(value) => setParams({ show: value })} />
      </div>
      <div class="card-body flush">
        {show === '' && <Revisions service={service} />}
        {show === 'ended' && <EndedTasks service={service.name} tasks={tasks} />}
        {show === 'settings' && <Settings settings={details.settings} />}
      </div>
    </section>
  );
}
