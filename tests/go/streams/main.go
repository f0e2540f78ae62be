// client-go without SPDY: everything over WebSocket. (tests/e2e/websockets)
//
//	streams KUBECONFIG    needs the pods box (busybox) and web (HTTP at 8080)
package main

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"
	"time"

	"golang.org/x/net/websocket"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/util/exec"
)

var config *rest.Config
var client *kubernetes.Clientset

func check(why error) {
	if why != nil {
		fmt.Fprintln(os.Stderr, why)
		os.Exit(1)
	}
}

func expect(holds bool, what string, seen ...any) {
	if !holds {
		check(fmt.Errorf(what, seen...))
	}
}

func command(in io.Reader, words ...string) (string, string, error) {
	asked := client.CoreV1().RESTClient().Post().Resource("pods").Namespace("default").Name("box").SubResource("exec").
		VersionedParams(&corev1.PodExecOptions{Command: words, Stdin: in != nil, Stdout: true, Stderr: true}, scheme.ParameterCodec)
	by, why := remotecommand.NewWebSocketExecutor(config, "GET", asked.URL().String())
	check(why)
	within, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	var out, err bytes.Buffer
	why = by.StreamWithContext(within, remotecommand.StreamOptions{Stdin: in, Stdout: &out, Stderr: &err})
	return out.String(), err.String(), why
}

func executes() {
	out, err, why := command(nil, "sh", "-c", "echo out; echo err >&2")
	expect(why == nil && out == "out\n" && err == "err\n", "both outputs: %q %q %v", out, err, why)
	_, _, why = command(nil, "sh", "-c", "exit 7")
	code, is := why.(exec.CodeExitError)
	expect(is && code.Code == 7, "the exit code: %v", why)
	out, _, why = command(strings.NewReader("12345"), "wc", "-c")
	expect(why == nil && strings.TrimSpace(out) == "5", "an input that ends: %q %v", out, why)
	much := make([]byte, 4<<20)
	_, why = rand.Read(much)
	check(why)
	out, _, why = command(bytes.NewReader(much), "cat")
	expect(why == nil && out == string(much), "4 MiB there and back: %d bytes, %v", len(out), why)
}

func forwards() {
	asked := client.CoreV1().RESTClient().Post().Resource("pods").Namespace("default").Name("web").SubResource("portforward")
	dialer, why := portforward.NewSPDYOverWebsocketDialer(asked.URL(), config)
	check(why)
	stop, ready := make(chan struct{}), make(chan struct{})
	var said bytes.Buffer
	by, why := portforward.New(dialer, []string{":8080"}, stop, ready, &said, &said)
	check(why)
	ended := make(chan error, 1)
	go func() { ended <- by.ForwardPorts() }()
	select {
	case <-ready:
	case why = <-ended:
		expect(false, "port-forward: %v", why)
	}
	ports, why := by.GetPorts()
	check(why)
	for i := 0; i < 20; i++ {
		answer, why := http.Get(fmt.Sprintf("http://127.0.0.1:%d/", ports[0].Local))
		check(why)
		text, why := io.ReadAll(answer.Body)
		check(why)
		answer.Body.Close()
		expect(strings.Contains(string(text), "web"), "through the port: %q", text)
	}
	close(stop)
	check(<-ended)
}

// messages opens a WebSocket as Kubernetes' conformance tests do, and gives what comes of it.
func messages(asked *rest.Request, protocol string) [][]byte {
	at := asked.URL()
	at.Scheme = "wss"
	with, why := websocket.NewConfig(at.String(), "http://localhost")
	check(why)
	with.TlsConfig, why = rest.TLSConfigFor(config)
	check(why)
	with.Protocol = []string{protocol}
	connection, why := websocket.DialConfig(with)
	expect(why == nil, "%s: %v", protocol, why)
	defer connection.Close()
	var all [][]byte
	for {
		var one []byte
		if why := websocket.Message.Receive(connection, &one); why == io.EOF {
			return all
		} else {
			expect(why == nil, "%s: %v", protocol, why)
		}
		all = append(all, one)
	}
}

func speaksOldForms() {
	box := client.CoreV1().RESTClient().Get().Namespace("default").Resource("pods").Name("box")
	log := bytes.Join(messages(box.SubResource("log"), "binary.k8s.io"), nil)
	expect(strings.Contains(string(log), "line 3\n"), "the log: %q", log)
	box = client.CoreV1().RESTClient().Get().Namespace("default").Resource("pods").Name("box")
	asked := box.SubResource("exec").Param("stdout", "1").Param("stderr", "1").Param("command", "echo").Param("command", "hi")
	var out string
	for _, one := range messages(asked, "channel.k8s.io") {
		if len(one) > 1 && one[0] == 1 {
			out += string(one[1:])
		}
	}
	expect(out == "hi\n", "channel.k8s.io: %q", out)
}

func main() {
	var why error
	config, why = clientcmd.BuildConfigFromFlags("", os.Args[1])
	check(why)
	client, why = kubernetes.NewForConfig(config)
	check(why)
	for _, test := range []struct {
		name string
		run  func()
	}{{"exec", executes}, {"port-forward", forwards}, {"log, channel.k8s.io", speaksOldForms}} {
		test.run()
		fmt.Println(test.name)
	}
}
