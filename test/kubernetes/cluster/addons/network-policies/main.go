// Enforces NetworkPolicy for the pods of one node with kube-network-policies, against the cluster in $KUBECONFIG.
// The project's own main package runs only in a pod. The node name is the host name.
package main

import (
	"context"
	"log"
	"os"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/kube-network-policies/pkg/networkpolicy"
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx := context.Background()
	client := must(kubernetes.NewForConfig(must(clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG")))))
	shared := informers.NewSharedInformerFactory(client, 0)
	core := shared.Core().V1()
	// The nil arguments are for AdminNetworkPolicy. containerd 1.6 has no NRI, but v0.8.0 panics if NRIdisabled is set.
	enforcer := must(networkpolicy.NewController(client, shared.Networking().V1().NetworkPolicies(), core.Namespaces(), core.Pods(),
		nil, nil, nil, nil, networkpolicy.Config{NetfilterBug1766Fix: true}))
	shared.Start(ctx.Done())
	log.Fatal("the controller exited: ", enforcer.Run(ctx))
}
