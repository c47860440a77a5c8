import type { CopyStatus, CopySummary } from '../../../model/volume/copy-status.js';
import { Tag } from '../ui/status.js';
import type { DisplayStatus } from '../ui/tone.js';

const TONES: Record<CopyStatus, DisplayStatus['tone']> = { 'in use': 'good', old: 'idle', 'needs a decision': 'warn' };

/** The state of a volume's copy, in the words of the `swarm` command. */
export const CopyTag = ({ status, remark }: CopySummary) => (
  <Tag tone={TONES[status]}>{remark ? `${status} (${remark})` : status}</Tag>
);
