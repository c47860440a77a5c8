/**
 * Handles the call `picture`, which streams the cluster summary (nodes, services, tasks and health) to a browser tab:
 * first a snapshot, then updates. `summaryPublisher` maintains that summary, and `role` is the lowest user role
 * that may make the call.
 */
import { once } from 'node:events';
import type { PictureCalls, ClusterSummaryUpdate } from '../../protocol/picture.js';
import { emptySchema, type CallHandlerMap } from '../call-handler.js';

export const pictureHandlers: CallHandlerMap<PictureCalls> = {
  picture: {
    role: 'view',
    request: emptySchema,
    // No updates are queued for a slow tab. If the tab has missed one, it gets a new snapshot once it has caught up.
    async serve(_, { summaryPublisher, call }, channel) {
      /**
       * `behind`: the socket is full, but the tab has been sent every update. `missed`: an update was dropped while the
       * socket was full.
       */
      let state: 'current' | 'behind' | 'missed' = 'current';
      const send = (update: ClusterSummaryUpdate): void => {
        if (state !== 'current') state = 'missed';
        else if (!channel.write(update)) {
          state = 'behind';
          channel.onDrain(catchUp);
        }
      };
      const catchUp = (): void => {
        const hasMissed = state === 'missed';
        state = 'current';
        if (hasMissed) send(summaryPublisher.getSnapshot());
      };
      const unsubscribe = summaryPublisher.onChange(send);
      send(summaryPublisher.getSnapshot());
      await once(call.signal, 'abort');
      unsubscribe();
    },
  },
};
