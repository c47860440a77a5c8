/** The Alerts view: open problems, alert channels, silences and alert rules. */
import './alerts.css';
import { BellOff } from 'lucide-preact';
import { ActionButton } from '../actions/act.js';
import { to } from '../address.js';
import { health } from '../link/cluster.js';
import { isOld } from '../shell/banner.js';
import { Card, View } from '../ui/layout.js';
import { toneOfTrouble } from '../ui/standing.js';
import { Loading } from '../ui/states.js';
import { Status } from '../ui/status.js';
import { Ago } from '../ui/text.js';
import { Troubles } from '../ui/troubles.js';
import { countText } from '../ui/words.js';
import { Channels } from './channels.js';
import { Rules } from './rules.js';

export function AlertsView() {
  const troubles = health.value?.troubles;
  const [worst] = troubles ?? [];
  const status = worst ? (
    <Status tone={toneOfTrouble(worst)} word={countText(troubles?.length ?? 0, 'open problem')} />
  ) : (
    troubles && !isOld.value && <Status tone="good" word="No open problems" />
  );
  return (
    <View title="Alerts" status={status} about="You get one alert when a problem starts, and one when it is resolved.">
      <Troubles troubles={troubles ?? []} />
      <div class="columns">
        <div class="column">
          <Channels />
          <Silences />
        </div>
        <Rules />
      </div>
    </View>
  );
}

function Silences() {
  const silences = health.value?.silences.toSorted((a, b) => a.until.localeCompare(b.until));
  const add = (
    <ActionButton icon={BellOff} action={{ kind: 'silence', target: '', duration: '2h', comment: '' }}>
      Add a silence
    </ActionButton>
  );
  return (
    <Card title="Silences" aside={add} isFlush>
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
                    <a class="name" href={to[scope](name)}>
                      {name}
                    </a>
                  </span>
                )}
                <p class="soft small">
                  Ends <Ago time={until} />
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
