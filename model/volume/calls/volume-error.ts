import { SwarmError } from '../../../lib/errors.js';

/** The failure of a call about several volumes that one of them has caused. The caller may go on without that one. */
export class VolumeCallError extends SwarmError {
  /** Its name on the node. */
  readonly volume: string;

  constructor(volume: string, cause: SwarmError) {
    super(cause.code, cause.message, { cause });
    this.volume = volume;
  }
}
