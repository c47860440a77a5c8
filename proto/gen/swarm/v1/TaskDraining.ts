// Original file: proto/task-stop.proto


export interface TaskDrainingInput {
  'since'?: (string);
  'has_ended'?: (boolean);
}

export interface TaskDraining {
  'since': (string);
  'has_ended': (boolean);
}
