import { once } from 'node:events';
import type { PictureCalls, PictureChange } from '../../protocol/picture.js';
import { nothing, type Rows } from '../row.js';

export const pictureRows: Rows<PictureCalls> = {
  picture: {
    role: 'view',
    request: nothing,
    // Nothing is queued for a tab that is behind. If it has missed a change, it gets the whole picture again.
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
