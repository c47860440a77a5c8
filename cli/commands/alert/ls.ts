/**
 * `swarm alert ls`: lists the alert channels (the receivers of alerts) and the state of their deliveries. A "deadman"
 * channel is a dead man's switch, which gets a ping every minute. WAITING counts the messages that are queued for a
 * channel, and LOST those that were dropped undelivered. A `stopped` channel gets no messages until a test of it
 * succeeds. Columns marked `extra` appear only with --format.
 */
import { parseTime, type Millis } from '../../../lib/clock.js';
import { formatHumanDuration } from '../../../lib/human.js';
import { getChannelState } from '../../../model/health/channel-state.js';
import { renderList, type ListColumn } from '../../render/list.js';
import { toRawOutput } from '../../render/escape.js';
import { isHumanOutput, getListFormat, type AddCommand, type ListOptions } from '../shared.js';
import { listChannels, type ListedChannel } from './channels.js';

function createColumns(now: Millis, hasDeploys: boolean): ListColumn<ListedChannel>[] {
  const formatAge = (time: string): string => `${formatHumanDuration(now - parseTime(time))} ago`;
  const formatLastDelivery = ({ spec, status }: ListedChannel): string => {
    if (spec.kind !== 'deadman') return formatAge(status.delivered_at);
    return status.failure === '' ? 'every minute' : '';
  };
  return [
    { key: 'ID', header: 'ID', value: ({ id }) => id, extra: true },
    { key: 'Name', header: 'NAME', value: ({ spec }) => spec.name },
    { key: 'Kind', header: 'KIND', value: ({ spec }) => spec.kind },
    { key: 'Deploys', header: 'DEPLOYS OF', value: ({ spec }) => spec.deploy_stacks.join(', '), extra: !hasDeploys },
    { key: 'State', header: 'STATE', value: ({ status }) => getChannelState(status) },
    { key: 'LastDelivery', header: 'LAST DELIVERY', value: formatLastDelivery },
    { key: 'Waiting', header: 'WAITING', value: ({ waiting }) => String(waiting) },
    { key: 'Lost', header: 'LOST', value: ({ status }) => String(status.lost) },
    {
      key: 'Error',
      header: 'ERROR',
      value: ({ status }) =>
        status.failure && `since ${formatAge(status.failing_since).toLowerCase()}: ${status.failure}`,
    },
  ];
}

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display IDs')
    .action(
      app.action<ListOptions>(async (_, options) => {
        const { io } = app;
        const channels = await listChannels(app);
        const forAlerts = channels.filter(({ spec }) => spec.deploy_stacks.length === 0);
        const columns = createColumns(io.clock.now(), forAlerts.length < channels.length);
        io.out(toRawOutput(renderList(channels, columns, getListFormat(options))));
        if (!isHumanOutput(options)) return;
        if (forAlerts.length === 0) io.err('Nobody gets alerts. Add a channel with "swarm alert add URL".\n');
        for (const { spec } of channels.filter(({ status }) => status.stopped))
          io.err(`${spec.name} gets no messages until "swarm alert test ${spec.name}" succeeds.\n`);
      }),
    );
};
