/**
 * The web UI's view of one service. Problems and progress come first, then its tasks, its history and its resource
 * usage. A service's `hosts` are the host names of its HTTP routes, and its `activity` is 'canary' while canary tasks
 * try out a new version.
 */
import './service.css';
import { ChevronsUpDown, Package, Play, RotateCw, ScrollText, TriangleAlert, Undo2 } from 'lucide-preact';
import type { ServiceSummary } from '../../protocol/picture.js';
import type { ServiceDetails, ServiceTaskDetails } from '../../protocol/services.js';
import { ActionButton } from '../actions/action-button.js';
import { AdviceText } from '../actions/advice.js';
import { getQueryParam, setQueryParams, urls } from '../router.js';
import { UsageCard } from '../charts/usage.js';
import { useServerCall } from '../link/calls.js';
import { findServiceByName } from '../link/cluster.js';
import { TaskDetailsHost } from '../map/task-details.js';
import { RoutesCard } from '../routes/routes-card.js';
import { RecentEventsCard } from '../story/recent.js';
import { SegmentedControl, LinkButton } from '../ui/button.js';
import { Card, View } from '../ui/layout.js';
import { isJob, getServiceStatus } from '../ui/object-status.js';
import { ErrorState, Loading } from '../ui/states.js';
import { Notice, StatusBadge } from '../ui/status.js';
import { ObjectProblemCards } from '../ui/problem-cards.js';
import { ServiceAboutCard } from './about.js';
import { EndedTasks } from './ended.js';
import { ProgressCard } from './progress.js';
import { ServiceRevisionList } from './revisions.js';
import { ServiceSettingList } from './settings.js';
import { ServiceTasksCard } from './slots.js';
import { CanaryCards } from './canary-cards.js';

const SERVICES_BREADCRUMB = ['Services', '/services'] as const;

export function ServiceView({ name }: { name: string }) {
  const service = findServiceByName(name);
  const details = useServerCall('service.details', { service: name });
  const tasks = useServerCall('service.tasks', { service: name });
  const failure = details.failure ?? tasks.failure;
  // Wait for both responses. They determine the height of the first cards, so anything shown earlier would be pushed
  // down.
  if (!service || !details.data || !tasks.data)
    return (
      <View title={name} breadcrumbs={[SERVICES_BREADCRUMB]}>
        <Card>{failure ? <ErrorState failure={failure} /> : <Loading lines={6} />}</Card>
      </View>
    );
  const { stack, image } = service;
  const { progress } = tasks.data;
  return (
    <View
      title={name}
      breadcrumbs={stack ? [SERVICES_BREADCRUMB, [stack, urls.stack(stack)]] : [SERVICES_BREADCRUMB]}
      status={<StatusBadge {...getServiceStatus(service)} />}
      subtitle={<span class="code">{image}</span>}
      actions={<Actions service={service} details={details.data} />}
    >
      <ObjectProblemCards kind="service" name={name} />
      {details.data.notes.map((note) => (
        <Notice key={note} tone="idle">
          <AdviceText text={note} />
        </Notice>
      ))}
      <div class="service-layout">
        <div class="column">
          <CanaryCards service={name} />
          {progress && <ProgressCard service={service} progress={progress} />}
          <ServiceTasksCard service={service} details={tasks.data} />
          {service.hosts.length > 0 && <RoutesCard service={name} />}
          <HistoryTabs service={service} details={details.data} tasks={tasks.data} />
        </div>
        <div class="column">
          <ServiceAboutCard service={service} details={details.data} />
          <RecentEventsCard title="Recent events" subject={name} maxEvents={5} />
        </div>
      </div>
      <UsageCard kind="service" name={name} />
      <TaskDetailsHost />
    </View>
  );
}

function Actions({ service: summary, details }: { service: ServiceSummary; details: ServiceDetails }) {
  const { name: service, image, activity } = summary;
  const { replicas } = details;
  return (
    <>
      <LinkButton icon={ScrollText} href={urls.logs({ service })}>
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
      {details.awaitsQuorum && (
        <ActionButton icon={TriangleAlert} action={{ kind: 'ignore-quorum', service }}>
          Ignore the quorum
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

const HISTORY_TABS = [
  ['', 'Revisions'],
  ['ended', 'Earlier tasks'],
  ['settings', 'Settings'],
] as const;

function HistoryTabs(props: { service: ServiceSummary; details: ServiceDetails; tasks: ServiceTaskDetails }) {
  const { service, details, tasks } = props;
  const [show, title] = HISTORY_TABS.find(([value]) => value === getQueryParam('show')) ?? HISTORY_TABS[0];
  return (
    <section class="card" aria-label={title}>
      <div class="service-records-head">
        <SegmentedControl
          label="Show"
          value={show}
          options={HISTORY_TABS}
          onChange={(value) => setQueryParams({ show: value })}
        />
      </div>
      <div class="card-body flush">
        {show === '' && <ServiceRevisionList service={service} />}
        {show === 'ended' && <EndedTasks service={service.name} tasks={tasks} />}
        {show === 'settings' && <ServiceSettingList settings={details.settings} />}
      </div>
    </section>
  );
}
