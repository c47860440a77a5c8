/**
 * A card for each service with running canaries: tasks of a new version that run beside the stable ones. The managers'
 * health report calls such a service a `Trial`. The card compares the HTTP statistics (`Answers`) of both versions, and
 * offers to promote the canaries or to abort. `abort` is the rollback that would remove them, if there is one.
 */
import './trials.css';
import { CircleArrowUp, Undo2 } from 'lucide-preact';
import { formatErrorRate, formatLatency } from '../../../lib/response-stats.js';
import { ActionButton } from '../actions/action-button.js';
import { toRollbackAction } from '../actions/rollback-action.js';
import { urls } from '../router.js';
import { health, findServiceByName, type Answers, type Trial } from '../link/cluster.js';
import { Card } from '../ui/layout.js';
import { DataTable, type DataTableColumn } from '../ui/table.js';
import { formatShortDuration } from '../ui/format.js';

const CARDS_MAX = 6;

type VersionStats = Answers & { name: string };

const COLUMNS: readonly DataTableColumn<VersionStats>[] = [
  { header: 'Version', cell: ({ name }) => name },
  { header: 'Requests', class: 'number', cell: ({ requests }) => requests.toLocaleString('en') },
  { header: 'Errors', class: 'number', cell: formatErrorRate },
  { header: 'Latency', class: 'number', cell: formatLatency },
];

/** Without `service` and `stack`, shows the canaries of the whole cluster. Renders nothing if there are none. */
export function CanaryCards({ service, stack }: { service?: string; stack?: string }) {
  const trials = (health.value?.trials ?? []).filter(
    (trial) =>
      (service ?? trial.service) === trial.service && (!stack || findServiceByName(trial.service)?.stack === stack),
  );
  return (
    <>
      {trials.slice(0, CARDS_MAX).map((trial) => (
        <CanaryCard key={trial.service} trial={trial} isInServiceView={service !== undefined} />
      ))}
      {trials.length > CARDS_MAX && (
        <a class="link" href="/services?show=attention">
          {trials.length - CARDS_MAX} more with canaries
        </a>
      )}
    </>
  );
}

function CanaryCard({
  trial: { service, stable, canary, abort },
  isInServiceView,
}: {
  trial: Trial;
  isInServiceView: boolean;
}) {
  const statsRows = stable &&
    canary &&
    stable.requests + canary.requests > 0 && [
      { ...canary, name: 'Canary' },
      { ...stable, name: 'Stable' },
    ];
  const link = (
    <a class="link" href={urls.service(service)}>
      Tasks
    </a>
  );
  return (
    <Card title={`Canaries of ${service}`} aside={!isInServiceView && link}>
      <div class="trial">
        {statsRows && (
          <DataTable label="Canary and stable version" columns={COLUMNS} rows={statsRows} getKey={({ name }) => name} />
        )}
        <div class="column tight">
          <p class="soft small">
            {!canary
              ? 'This service has no route, so its requests are not counted.'
              : statsRows
                ? `The figures cover the last ${formatShortDuration(canary.seconds * 1000)}.`
                : 'No requests are counted yet.'}
            {abort?.stack && ` An abort rolls back all of stack ${abort.stack}.`}
          </p>
          <div class="row">
            <ActionButton variant="primary" icon={CircleArrowUp} action={{ kind: 'promote', service }}>
              Promote
            </ActionButton>
            {abort && (
              <ActionButton icon={Undo2} action={toRollbackAction(abort)}>
                Abort
              </ActionButton>
            )}
          </div>
        </div>
      </div>
    </Card>
  );
}
