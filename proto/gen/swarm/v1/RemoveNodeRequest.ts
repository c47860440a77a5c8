// Original file: proto/requests.proto


export interface RemoveNodeRequestInput {
  'ref'?: (string);
  'force'?: (boolean);
  'accept_data_risk'?: (boolean);
  '_accept_data_risk'?: "accept_data_risk";
}

export interface RemoveNodeRequest {
  'ref': (string);
  'force': (boolean);
  'accept_data_risk'?: (boolean);
}
