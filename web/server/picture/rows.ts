/** Handles the call `picture`, which streams the cluster summary to a browser tab: first a snapshot, then updates. */
import { once } from 'node:events';
import type { PictureCalls, PictureChange } from '../../protocol/picture.js';
import { nothing, type Rows } from '../row.js';

export const pictureRows: Rows<PictureCalls> = {
  picture: {
    role: 'view',
    request: nothing,
    // No updates are queued for a slow tab. If the tab has missed one, it gets a new snapshot once it has caught up.
    async serve(_, { picture, call }, channel) {
      let state: 'current' | 'behind' | 'missed' = 'current';
      const send = (change: PictureChange): void => {
        if (state !== 'current') state = 'missed';
        else if (!channel.write(change)) {
          state = 'behind';
          channel.onDrain(catchUp);
        }
      };
      const catchUp = (): void => {
        const hasMissed = state === 'missed';
        state = 'current';
        if (hasMissed) send(picture.whole());
      };
      const unsubscribe = picture.onChange(send);
      send(picture.whole());
      await once(call.signal, 'abort');
      unsubscribe();
    },
  },
};
