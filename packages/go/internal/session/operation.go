package session

import (
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	pb "grovekeeper.example/grove/grovev1"
)

// operationFields maps the type of each operation to its field in pb.Request.
var operationFields = func() map[protoreflect.MessageDescriptor]protowire.Number {
	numbers := map[protoreflect.MessageDescriptor]protowire.Number{}
	fields := new(pb.Request).ProtoReflect().Descriptor().Oneofs().ByName("operation").Fields()
	for i := range fields.Len() {
		numbers[fields.Get(i).Message()] = fields.Get(i).Number()
	}
	return numbers
}()

// EncodeOperation encodes a pb.Request that has only this operation set. It avoids the generated oneof, whose encoding
// uses reflection.
func EncodeOperation(operation proto.Message) ([]byte, error) {
	field, size := operationFields[operation.ProtoReflect().Descriptor()], proto.Size(operation)
	encoded := make([]byte, 0, protowire.SizeTag(field)+protowire.SizeBytes(size))
	encoded = protowire.AppendVarint(protowire.AppendTag(encoded, field, protowire.BytesType), uint64(size))
	return proto.MarshalOptions{UseCachedSize: true}.MarshalAppend(encoded, operation)
}
