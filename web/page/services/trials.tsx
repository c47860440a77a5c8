/**
 * A card for each service with running canaries (a "trial"). It compares their request statistics with those of the
 * stable version, and offers to promote or abort them.
 */
import './trials.css';
import { CircleArrowUp, Undo2 } from 'lucide-preact';
import { errorsText, latencyText } from '../../../lib/answer-words.js';
import { ActionButton } from '../actions/act.js';
import { actionOf } from '../actions/way-back.js';
import { to } from '../address.js';
import { health, serviceNamed, type Answers, type Trial } from '../link/cluster.js';
import { Card } from '../ui/layout.js';
import { Table, type Column } from '../ui/table.js';
import { spanText } from '../ui/words.js';

const TRIALS_MAX = 6;

type Side = Answers & { name: string };

const COLUMNS: readonly Column<Side>[] = [
  { header: 'Version', cell: ({ name }) => name },
  { header: 'Requests', class: 'number', cell: ({ requests }) => requests.toLocaleString('en') },
  { header: 'Errors', class: 'number', cell: errorsText },
  { header: 'Latency', class: 'number', cell: latencyText },
];

/** Without `service` and `stack`, shows the canaries of the whole cluster. Renders nothing if there are none. */
export function Trials({ service, stack }: { service?: string; stack?: string }) {
  const trials = (health.value?.trials ?? []).filter(
    (one) => (service ?? one.service) === one.service && (!stack || serviceNamed(one.service)?.stack === stack),
  );
  return (
    <>
      {trials.slice(0, TRIALS_MAX).map((trial) => (
        <TrialCard key={trial.service} trial={trial} isInOwnView={service !== undefined} />
      ))}
      {trials.length > TRIALS_MAX && (
        <a class="link" href="/services?show=attention">
          {trials.length - TRIALS_MAX} more with canaries
        </a>
      )}
    </>
  );
}

function TrialCard({ trial: { service, stable, canary, abort }, isInOwnView }: { trial: Trial; isInOwnView: boolean }) {
  const sides = stable &&
    canary &&
    stable.requests + canary.requests > 0 && [
      { ...canary, name: 'Canary' },
      { ...stable, name: 'Stable' },
    ];
  const link = (
    <a class="link" href={to.service(service)}>
      Tasks
    </a>
  );
  return (
    <Card title={`Canaries of ${service}`} aside={!isInOwnView && link}>
      <div class="trial">
        {sides && <Table label="Canary and stable version" columns={COLUMNS} rows={sides} keyOf={({ name }) => name} />}
        <div class="column tight">
          <p class="soft small">
            {!canary
              ? 'This service has no route, so its requests are not counted.'
              : sides
                ? `The figures cover the last ${spanText(canary.seconds * 1000)}.`
                : 'No requests are counted yet.'}
            {abort?.stack && ` An abort rolls back all of stack ${abort.stack}.`}
          </p>
          <div class="row">
            <ActionButton look="primary" icon={CircleArrowUp} action={{ kind: 'promote', service }}>
              Promote
            </ActionButton>
            {abort && (
              <ActionButton icon={Undo2} action={actionOf(abort)}>
                Abort
              </ActionButton>
            )}
          </div>
        </div>
      </div>
    </Card>
  );
}
