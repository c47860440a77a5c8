/** Apart from the catalog, since the web UI would otherwise import all rules for this type. */
import type { Incident } from '../../proto/types.js';

export interface DescribedRule {
  code: string;
  group: 'nodes' | 'services' | 'stacks' | 'volumes' | 'backups' | 'networks' | 'dns';
  severity: Incident['severity'];
  /** The condition that the rule detects. */
  text: string;
  /** How long the condition must last before an alert, such as "30 seconds". */
  waits: string;
}
