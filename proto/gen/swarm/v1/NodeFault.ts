// Original file: proto/node-fault.proto


export interface NodeFaultInput {
  'code'?: (string);
  'text'?: (string);
  'detail'?: (string);
  'advice'?: (string);
}

export interface NodeFault {
  'code': (string);
  'text': (string);
  'detail': (string);
  'advice': (string);
}
