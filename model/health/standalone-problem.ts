import type { Trouble } from '../../proto/gen/swarm/v1/Trouble.js';

/**
 * Builds an entry for `swarm status` (the wire type `Trouble`) about a problem that no health rule finds, because the
 * problem itself keeps alerts from being created or sent. So it has no times, no stored alert (`incident_id`), no
 * preceding change (`before`) and no rollback to offer (`way_back`).
 */
export const buildStandaloneProblem = (rule: string, title: string, advice: string, detail = ''): Trouble => ({
  title,
  severity: 'critical',
  since: '',
  until: '',
  problems: [{ rule, labels: {}, text: title, detail }],
  before: '',
  advice,
  incident_id: '',
  is_muted: false,
  way_back: null,
  node_restore: null,
});
