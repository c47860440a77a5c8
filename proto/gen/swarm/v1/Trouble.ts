// Original file: proto/health.proto

import type { SeverityInput as _swarm_v1_SeverityInput, Severity as _swarm_v1_Severity } from '../../swarm/v1/Severity.js';
import type { ProblemInput as _swarm_v1_ProblemInput, Problem as _swarm_v1_Problem } from '../../swarm/v1/Problem.js';
import type { WayBackInput as _swarm_v1_WayBackInput, WayBack as _swarm_v1_WayBack } from '../../swarm/v1/WayBack.js';
import type { NodeRestoreOfferInput as _swarm_v1_NodeRestoreOfferInput, NodeRestoreOffer as _swarm_v1_NodeRestoreOffer } from '../../swarm/v1/NodeRestoreOffer.js';

export interface TroubleInput {
  'title'?: (string);
  'severity'?: (_swarm_v1_SeverityInput);
  'since'?: (string);
  'problems'?: (_swarm_v1_ProblemInput)[];
  'before'?: (string);
  'advice'?: (string);
  'incident_id'?: (string);
  'is_muted'?: (boolean);
  'way_back'?: (_swarm_v1_WayBackInput | null);
  'until'?: (string);
  'node_restore'?: (_swarm_v1_NodeRestoreOfferInput | null);
}

export interface Trouble {
  'title': (string);
  'severity': (_swarm_v1_Severity);
  'since': (string);
  'problems': (_swarm_v1_Problem)[];
  'before': (string);
  'advice': (string);
  'incident_id': (string);
  'is_muted': (boolean);
  'way_back': (_swarm_v1_WayBack | null);
  'until': (string);
  'node_restore': (_swarm_v1_NodeRestoreOffer | null);
}
