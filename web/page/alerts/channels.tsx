/**
 * The card that lists the alert channels (the URLs that alerts are sent to), with the delivery status of each. A
 * channel of the kind `deadman` is a dead man's switch: it gets a regular ping instead of alerts.
 */
import { BellRing, Plus, Trash2 } from 'lucide-preact';
import type { AlertChannelSummary } from '../../protocol/alerts.js';
import { ActionButton } from '../actions/action-button.js';
import { useServerCall } from '../link/calls.js';
import { Card } from '../ui/layout.js';
import { WithResponse, EmptyState } from '../ui/states.js';
import { StatusBadge, Tag } from '../ui/status.js';
import type { DisplayStatus } from '../ui/tone.js';
import { RelativeTime, Sentence } from '../ui/text.js';
import { formatCount } from '../ui/format.js';
import { RECEIVERS } from './receivers.js';

const CHANNEL_STATUSES: Record<AlertChannelSummary['state'], DisplayStatus> = {
  ok: { tone: 'good', word: 'Works' },
  failing: { tone: 'bad', word: 'Failing' },
  stopped: { tone: 'bad', word: 'Stopped' },
};

const AddChannelButton = ({ variant }: { variant?: 'primary' }) => (
  <ActionButton variant={variant} icon={Plus} action={{ kind: 'add-channel', url: '', name: '' }}>
    Add a channel
  </ActionButton>
);

export function Channels() {
  const response = useServerCall('alerts.channels', {});
  return (
    <Card title="Channels" aside={response.data?.length ? <AddChannelButton /> : undefined} isFlush>
      <WithResponse response={response}>
        {(channels) =>
          channels.length === 0 ? (
            <EmptyState icon={BellRing} title="Nobody gets alerts">
              <p>Add the URL of ntfy, Slack, Discord, Telegram, a mail server, Alertmanager or any webhook.</p>
              <AddChannelButton variant="primary" />
            </EmptyState>
          ) : (
            <>
              <ul class="list">
                {channels.map((channel) => (
                  <ChannelItem key={channel.name} channel={channel} />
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
      </WithResponse>
    </Card>
  );
}

function ChannelItem({ channel }: { channel: AlertChannelSummary }) {
  const { name, kind, state, deliveredAt, failure, failingSince, waiting, lost, deployStacks } = channel;
  return (
    <li class="alerts-item">
      <div>
        <div class="row">
          <span class="name">{name}</span>
          <Tag>{RECEIVERS[kind].title}</Tag>
          {deployStacks.length > 0 && <Tag>Deploys of {deployStacks.join(', ')}</Tag>}
          <StatusBadge {...CHANNEL_STATUSES[state]} />
        </div>
        <p class="soft small">
          {kind === 'deadman' ? (
            'A ping every minute'
          ) : (
            <>
              Last delivery <RelativeTime time={deliveredAt} />
            </>
          )}
          {waiting > 0 && ` · ${formatCount(waiting, 'message')} waiting`}
          {lost > 0 && ` · ${formatCount(lost, 'message')} lost`}
        </p>
        {failure && (
          <p class="small">
            First failed <RelativeTime time={failingSince} />. <Sentence text={failure} />
            {state === 'stopped' && ' It gets no messages until a test succeeds.'}
          </p>
        )}
      </div>
      <ActionButton label={`Test ${name}`} action={{ kind: 'test-channel', channel: name }}>
        Test
      </ActionButton>
      <ActionButton
        variant="quiet"
        icon={Trash2}
        label={`Remove ${name}`}
        action={{ kind: 'remove-channel', channel: name }}
      />
    </li>
  );
}
