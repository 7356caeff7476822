"""Generated protobuf messages. They have their own descriptor pool, so an application can also load its own stubs."""

from google.protobuf.descriptor_pool import DescriptorPool

POOL = DescriptorPool()
