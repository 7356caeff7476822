// Package grovev1 contains the generated gRPC stubs of Grove's client protocol. Most programs use package grove instead.
package grovev1
