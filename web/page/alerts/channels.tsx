/** The card that lists the alert channels, with the delivery status of each. */
import { BellRing, Plus, Trash2 } from 'lucide-preact';
import type { AlertChannelSummary } from '../../protocol/alerts.js';
import { ActionButton } from '../actions/act.js';
import { useAnswer } from '../link/calls.js';
import { Card } from '../ui/layout.js';
import { Answered, Empty } from '../ui/states.js';
import { Status, Tag } from '../ui/status.js';
import type { Standing } from '../ui/tone.js';
import { Ago, Command, Sentence } from '../ui/text.js';
import { countText } from '../ui/words.js';
import { RECEIVERS } from './receivers.js';

const STANDINGS: Record<AlertChannelSummary['state'], Standing> = {
  ok: { tone: 'good', word: 'Works' },
  failing: { tone: 'bad', word: 'Failing' },
  stopped: { tone: 'bad', word: 'Stopped' },
};

const Add = ({ look }: { look?: 'primary' }) => (
  <ActionButton look={look} icon={Plus} action={{ kind: 'add-channel', url: '', name: '' }}>
    Add a channel
  </ActionButton>
);

export function Channels() {
  const answer = useAnswer('alerts.channels', {});
  return (
    <Card title="Channels" aside={answer.data?.length ? <Add /> : undefined} isFlush>
      <Answered answer={answer}>
        {(channels) =>
          channels.length === 0 ? (
            <Empty icon={BellRing} title="Nobody gets alerts">
              <p>Add the URL of ntfy, Slack, Discord, Telegram, a mail server, Alertmanager or any webhook.</p>
              <Add look="primary" />
              <Command text="swarm alert add URL" />
            </Empty>
          ) : (
            <>
              <ul class="list">
                {channels.map((channel) => (
                  <Channel key={channel.name} channel={channel} />
                ))}
              </ul>
              {channels.every(({ kind }) => kind !== 'deadman') && (
                <p class="alerts-foot soft small">
                  If all managers are down, no alert can be sent. A channel of the kind “{RECEIVERS.deadman.title}” lets
                  a remote service detect that.
                </p>
              )}
            </>
          )
        }
      </Answered>
    </Card>
  );
}

function Channel({ channel }: { channel: AlertChannelSummary }) {
  const { name, kind, state, deliveredAt, failure, failingSince, waiting, lost } = channel;
  return (
    <li class="alerts-item">
      <div>
        <div class="row">
          <span class="name">{name}</span>
          <Tag>{RECEIVERS[kind].title}</Tag>
          <Status {...STANDINGS[state]} />
        </div>
        <p class="soft small">
          {kind === 'deadman' ? (
            'A ping every minute'
          ) : (
            <>
              Last delivery <Ago time={deliveredAt} />
            </>
          )}
          {waiting > 0 && ` · ${countText(waiting, 'message')} waiting`}
          {lost > 0 && ` · ${countText(lost, 'message')} lost`}
        </p>
        {failure && (
          <p class="small">
            First failed <Ago time={failingSince} />. <Sentence text={failure} />
            {state === 'stopped' && ' It gets no messages until a test succeeds.'}
          </p>
        )}
      </div>
      <ActionButton label={`Test ${name}`} action={{ kind: 'test-channel', channel: name }}>
        Test
      </ActionButton>
      <ActionButton
        look="quiet"
        icon={Trash2}
        label={`Remove ${name}`}
        action={{ kind: 'remove-channel', channel: name }}
      />
    </li>
  );
}
