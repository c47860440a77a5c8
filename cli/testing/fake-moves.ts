/** Records of volumes in the fake daemon, and their moves. */
import { must } from '../../lib/assert.js';
import type { SwarmError } from '../../lib/errors.js';
import type { VolumeInput } from '../../proto/gen/swarm/v1/Volume.js';
import type { VolumeOperationInput } from '../../proto/gen/swarm/v1/VolumeOperation.js';

type Ref = { ref: string };

export class FakeMoves {
  readonly volumes: (VolumeInput & { id: string })[] = [];
  /** By the volume's id. */
  readonly refusals = new Map<string, SwarmError>();
  /** What a move has reached at each look. The last one stays. */
  course: VolumeOperationInput[] = [{ state: 'succeeded', message: 'moved' }];
  /** What the preview of each move says. */
  warnings: string[] = [];

  handlers(): Record<string, (request: Ref) => object> {
    return {
      ListVolumes: () => ({ volumes: this.volumes }),
      PreviewMove: ({ ref }) => {
        const refusal = this.refusals.get(this.#find(ref).id);
        if (refusal) throw refusal;
        return { warnings: this.warnings };
      },
      MoveVolume: ({ ref }) => {
        const volume = this.#find(ref);
        const refusal = this.refusals.get(volume.id);
        if (refusal) throw refusal;
        return Object.assign(volume, { operation: { id: 'o', kind: 'move', volumes: [volume.id] } });
      },
      GetVolume: ({ ref }) => {
        const operation = { id: 'o', ...(this.course.length > 1 ? this.course.shift() : this.course[0]) };
        const other = { id: 'later', kind: 'backup' };
        return {
          ...this.#find(ref),
          ...(operation.state ? { operation: other, history: [operation] } : { operation }),
        };
      },
      CancelVolumeOperation: ({ ref }) => Object.assign(this.#find(ref), { operation: null }),
    };
  }

  #find(ref: string): VolumeInput & { id: string } {
    return must(
      this.volumes.find(({ id }) => [id, `:${id}`].includes(ref)),
      `the volume ${ref}`,
    );
  }
}
