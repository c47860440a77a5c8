/**
 * Stores a notice for each new result of a deploy, for the channels that take the stack's deploys.
 *
 * - Owns: `known_deploys` in the status of channels. It changes in the transaction of the notices, so a change of
 *   leader neither loses nor repeats one.
 * - Watches: channels, and the revisions and followed branches of their stacks.
 * - Never: sends. The delivery loop does that.
 */
import { formatRfc3339 } from '../../../lib/clock.js';
import { generateId } from '../../../lib/id.js';
import { limits } from '../../../lib/limits.js';
import { truncateToBytes } from '../../../lib/truncate.js';
import { makeNotice } from '../../../proto/alert-objects.js';
import type { AlertChannel } from '../../../proto/types.js';
import { KeyedLoop } from '../../loops/keyed-loop.js';
import type { StoreChange, StoreView } from '../../store/types.js';
import type { StoreEventHandlers } from '../../store/watches.js';
import { listDeployResults, type DeployAnnouncement } from './deploy-results.js';
import { planStatusUpdate } from './queue.js';

const listChannelResults = (view: StoreView, { spec }: AlertChannel): DeployAnnouncement[] =>
  spec.deploy_stacks.flatMap((stack) => listDeployResults(view, stack));

/** A new channel is not told of earlier deploys. */
export const withKnownDeploys = (view: StoreView, channel: AlertChannel): AlertChannel => ({
  ...channel,
  status: { ...channel.status, known_deploys: listChannelResults(view, channel).map(({ key }) => key) },
});

export class DeployNoticeLoop extends KeyedLoop {
  readonly name = 'deploy-notices';

  protected enqueueAll(): void {
    for (const { id, spec } of this.options.store.view.alertChannels.values())
      if (spec.deploy_stacks.length > 0) this.enqueue(id);
  }
  protected readonly watches: StoreEventHandlers = {
    stack_revision: ({ object }) => this.#enqueueChannels(object.stack),
    stack_follow: ({ object }) => this.#enqueueChannels(object.id),
  };
  #enqueueChannels(stack: string): void {
    for (const { id, spec } of this.options.store.view.alertChannels.values())
      if (spec.deploy_stacks.includes(stack)) this.enqueue(id);
  }

  protected reconcile(id: string): Promise<void> {
    return this.options.store.update((view) => {
      const channel = view.alertChannels.get(id);
      if (!channel) return [];
      const news = listChannelResults(view, channel).filter(({ key }) => !channel.status.known_deploys.includes(key));
      if (news.length === 0) return [];
      return [
        ...planStatusUpdate(channel, withKnownDeploys(view, channel).status),
        ...news.slice(-limits.channel_queue_max).map((result) => this.#createNotice(result, id)),
      ];
    });
  }

  #createNotice({ rule, labels, title, text }: DeployAnnouncement, channelId: string): StoreChange {
    const { random, clock } = this.options;
    const id = generateId(random);
    const object = makeNotice({
      ...{ id, incident_id: id, kind: 'deploy', rule, labels, text, channel_ids: [channelId] },
      since: formatRfc3339(clock.now()),
      title: truncateToBytes(title, limits.notice_title_bytes_max),
    });
    return { action: 'create', kind: 'notice', object };
  }
}
