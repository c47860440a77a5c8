/**
 * The web UI's Alerts view: open problems, alert channels (where alerts are sent), silences and alert rules. In the
 * action that adds or ends a silence, an empty `target` means the whole cluster.
 */
import './alerts.css';
import { BellOff } from 'lucide-preact';
import { ActionButton } from '../actions/action-button.js';
import { urls } from '../router.js';
import { health } from '../link/cluster.js';
import { isDataStale } from '../shell/banner.js';
import { Card, View } from '../ui/layout.js';
import { getProblemTone } from '../ui/object-status.js';
import { Loading } from '../ui/states.js';
import { StatusBadge } from '../ui/status.js';
import { RelativeTime } from '../ui/text.js';
import { ProblemCards } from '../ui/problem-cards.js';
import { formatCount } from '../ui/format.js';
import { Channels } from './channels.js';
import { AlertRulesCard } from './rules.js';

export function AlertsView() {
  /** The open problems, grouped by their cause. The most severe group comes first. */
  const problemGroups = health.value?.troubles;
  const [worst] = problemGroups ?? [];
  const status = worst ? (
    <StatusBadge tone={getProblemTone(worst)} word={formatCount(problemGroups?.length ?? 0, 'open problem')} />
  ) : (
    problemGroups && !isDataStale.value && <StatusBadge tone="good" word="No open problems" />
  );
  return (
    <View
      title="Alerts"
      status={status}
      subtitle="You get one alert when a problem starts, and one when it is resolved."
    >
      <ProblemCards groups={problemGroups ?? []} />
      <div class="columns">
        <div class="column">
          <Channels />
          <Silences />
        </div>
        <AlertRulesCard />
      </div>
    </View>
  );
}

function Silences() {
  const silences = health.value?.silences.toSorted((a, b) => a.until.localeCompare(b.until));
  const addButton = (
    <ActionButton icon={BellOff} action={{ kind: 'silence', target: '', duration: '2h', comment: '' }}>
      Add a silence
    </ActionButton>
  );
  return (
    <Card title="Silences" aside={addButton} isFlush>
      {!silences ? (
        <Loading lines={1} />
      ) : silences.length === 0 ? (
        <p class="alerts-note soft">
          Nothing is silenced. Before planned work, silence a service, a stack, a node or the whole cluster.
        </p>
      ) : (
        <ul class="list">
          {silences.map(({ id, scope, name, until, author, comment }) => (
            <li key={id} class="alerts-item">
              <div>
                {scope === 'cluster' ? (
                  <span class="name">The whole cluster</span>
                ) : (
                  <span>
                    <span class="soft">{scope}</span>{' '}
                    <a class="name" href={urls[scope](name)}>
                      {name}
                    </a>
                  </span>
                )}
                <p class="soft small">
                  Ends <RelativeTime time={until} />
                  {author && (
                    <>
                      {' '}
                      · by <bdi>{author}</bdi>
                    </>
                  )}
                  {comment && (
                    <>
                      {' '}
                      · <bdi>{comment}</bdi>
                    </>
                  )}
                </p>
              </div>
              <ActionButton
                label={`End the silence of ${name || 'the whole cluster'}`}
                action={{ kind: 'end-silence', target: scope === 'cluster' ? '' : id }}
              >
                End
              </ActionButton>
            </li>
          ))}
        </ul>
      )}
    </Card>
  );
}
